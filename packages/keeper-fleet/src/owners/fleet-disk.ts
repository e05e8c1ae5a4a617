/**
 * The `KeeperDisk` of a process in a fleet. The ordinary keeper code uses it like a directory of teams.
 *
 * It has only the teams that this process owns now, and passes each call to that team's `OwnedTeam`: to its local `cache`,
 * or to `stored`, which is what PostgreSQL and the bucket hold. A process can lose a team at any moment, and calls that
 * need the team then throw `unavailable`.
 */
import type { KeeperDisk } from "@lattice/keeper";
import type { Registry } from "@lattice/keeper/internal";
import { LatticeError } from "@lattice/model";
import type { OwnedTeam } from "./owned-team.ts";
import type { OwnedTeams } from "./owned-teams.ts";

/** `parts` is a function because the keeper needs its disk before those parts exist. It is called only afterwards. */
export function fleetDisk(
  parts: () => { readonly ownedTeams: OwnedTeams; readonly registry: Registry },
  state: Pick<KeeperDisk, "freeBytes" | "restored">,
): KeeperDisk {
  const find = (id: string): OwnedTeam | undefined => parts().ownedTeams.get(id);
  const hasRecord = (id: string): boolean => find(id)?.savedRecord !== undefined;
  const heldOrThrow = (id: string): OwnedTeam => {
    const owned = find(id);
    if (owned === undefined)
      throw new LatticeError("unavailable", "the team moves to another process: try again");
    owned.fence.signal.throwIfAborted();
    return owned;
  };

  return {
    // A process starts without teams. Its registry gets each record when the team is taken.
    records: () => [],
    has: hasRecord,
    async write(record) {
      const owned = heldOrThrow(record.id);
      const { teamCountMax } = parts().registry.accountOf(record.grant).grant;
      await owned.save(record, teamCountMax);
    },
    load: async (id) => await heldOrThrow(id).cache.load(),
    open: (id) => heldOrThrow(id).cache.open(),
    barsOf: (id) => heldOrThrow(id).cache.bars,
    remove: async (id) => await find(id)?.stored.delete(),
    // A plain check reads PostgreSQL and the bucket. A repair reads the cache, and applies what the last check has found.
    async check(id, { repairs }) {
      if (repairs) return await heldOrThrow(id).cache.repair();
      return hasRecord(id) ? await heldOrThrow(id).stored.check() : [];
    },
    freeBytes: () => state.freeBytes(),
    get restored() {
      return state.restored;
    },
  };
}
