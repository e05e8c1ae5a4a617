/** The disk of a keeper whose truth is in the engines. It has the teams that this process owns. */
import type { KeeperDisk } from "@lattice/keeper";
import type { Registry } from "@lattice/keeper/internal";
import { LatticeError } from "@lattice/model";
import type { OwnedTeam } from "./owned-team.ts";
import type { OwnedTeams } from "./owned-teams.ts";

/** `parts` is called only after the keeper is constructed. */
export function fleetDisk(
  parts: () => { readonly ownedTeams: OwnedTeams; readonly registry: Registry },
  state: Pick<KeeperDisk, "freeBytes" | "restored">,
): KeeperDisk {
  const find = (id: string): OwnedTeam | undefined => parts().ownedTeams.get(id);
  const held = (id: string): OwnedTeam => {
    const owned = find(id);
    owned?.fence.signal.throwIfAborted();
    if (owned === undefined)
      throw new LatticeError("unavailable", "the team moves to another process: try again");
    return owned;
  };
  return {
    // The registry gets records and terms when a team is taken.
    records: () => [],
    has: (id) => find(id)?.saved !== undefined,
    write: async (record) =>
      await held(record.id).save(record, parts().registry.accountOf(record.grant).grant.teamCountMax),
    load: async (id) => await held(id).cache.load(),
    open: (id) => held(id).cache.open(),
    barsOf: (id) => held(id).cache.bars,
    remove: async (id) => await find(id)?.stored.delete(),
    async check(id, { repairs }) {
      if (!repairs) return find(id)?.saved === undefined ? [] : await held(id).stored.check();
      return await held(id).cache.repair();
    },
    freeBytes: () => state.freeBytes(),
    get restored() {
      return state.restored;
    },
  };
}
