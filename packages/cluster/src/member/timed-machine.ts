/** The state machine of a running member, which reports how long its work takes. */
import type { EntryId } from "@lattice/raft";
import type { Committed } from "@lattice/raft-node";
import { EtcdMachine } from "../machine/etcd-machine.ts";
import type { Outcome } from "../machine/outcome.ts";

export class TimedMachine extends EtcdMachine {
  onApply: ((committed: readonly Committed[], durationMs: number) => void) | undefined;
  onCheckpoint: ((durationMs: number) => void) | undefined;

  override apply(committed: readonly Committed[]): readonly (readonly Outcome[])[] {
    const startedAtMs = performance.now();
    const outcomes = super.apply(committed);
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
