/** The disk of a keeper whose truth is in the engines. It has the teams that this process owns. */
import type { KeeperDisk } from "@lattice/keeper";
import type { Registry } from "@lattice/keeper/internal";
import { LatticeError } from "@lattice/model";
import type { Tenure } from "./tenure.ts";
import type { Tenures } from "./tenures.ts";

/** `parts` is called only after the keeper is constructed. */
export function fleetDisk(
  parts: () => { readonly tenures: Tenures; readonly registry: Registry },
  state: Pick<KeeperDisk, "freeBytes" | "restored">,
): KeeperDisk {
  const find = (id: string): Tenure | undefined => parts().tenures.get(id);
  const held = (id: string): Tenure => {
    const tenure = find(id);
    tenure?.fence.signal.throwIfAborted();
    if (tenure === undefined)
      throw new LatticeError("unavailable", "the team moves to another process: try again");
    return tenure;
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
