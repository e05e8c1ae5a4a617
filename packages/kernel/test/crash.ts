/** A replica with two storages that can crash separately. */
import type { MemoryStorage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { memoryLog, memoryState, type World } from "../../../test/harness/stores/world.ts";
import type { Replica } from "../src/index.ts";

export interface CrashableReplica {
  replica: Replica;
  log: MemoryStorage;
  state: MemoryStorage;
  crash(which: { log: boolean; state: boolean }): void;
}

export function crashableReplica(world: World, type: StoreType): CrashableReplica {
  const log = memoryLog(world);
  const state = memoryState(type);
  const made: CrashableReplica = {
    log,
    state,
    replica: world.replica({ type, log, state }),
    /** Only one of them may crash, so the state can be older or newer than its log. */
    crash(which) {
      if (which.log) made.log = made.log.crash();
      if (which.state) made.state = made.state.crash();
      made.replica = world.replica({ type, log: made.log, state: made.state });
    },
  };
  return made;
}
