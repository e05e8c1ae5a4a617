/** The state machine of a running member, which reports how long its work takes. */
import type { EntryId } from "@lattice/raft";
import type { ApplyPause, Committed } from "@lattice/raft-node";
import { EtcdMachine } from "../machine/etcd-machine.ts";
import type { Outcome } from "../machine/outcome.ts";

export class TimedMachine extends EtcdMachine {
  onApply: ((committed: readonly Committed[], durationMs: number) => void) | undefined;
  onCheckpoint: ((durationMs: number) => void) | undefined;

  /** The time includes the pauses, because later entries wait for all of it. */
  override *applyInSteps(
    committed: readonly Committed[],
    isAwaited: (entry: EntryId, at: number) => boolean,
  ): Generator<ApplyPause<Outcome>, readonly (readonly Outcome[])[]> {
    const startedAtMs = performance.now();
    const outcomes = yield* super.applyInSteps(committed, isAwaited);
    this.onApply?.(committed, performance.now() - startedAtMs);
    return outcomes;
  }

  override async checkpoint(): Promise<EntryId> {
    const startedAtMs = performance.now();
    const id = await super.checkpoint();
    this.onCheckpoint?.(performance.now() - startedAtMs);
    return id;
  }
}
