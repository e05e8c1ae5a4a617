/** Tells the listeners and streams of one store what has happened to it, once that is durable. */
import { assert, type Broadcast, type Hash, type LatticeError, type PubKey } from "@lattice/model";
import type { Change, Gap } from "@lattice/store";
import type { Projected } from "../state/projection.ts";
import type { Outcome, Replica } from "../core/replica.ts";

/** Callbacks for the events of a store. Everything that they report is durable. */
export interface StoreListener {
  /** The log has new intentions, up to `wseq`. */
  witnessed?(wseq: number): void;
  /** Withheld writes of this node may now be sent, from sequence number `fromSeq` on. */
  released?(fromSeq: number): void;
  /** `addedChildren` is set if the only change is that the children with these genesis hashes may have been added. */
  systemChanged?(addedChildren?: readonly Hash[]): void;
  /** The log or the state was rolled back, so the system table is an earlier one, or was for a moment. */
  takenBack?(): void;
  forked?(author: PubKey): void;
  /** The state waits for newer software. An empty `reason` means that it no longer does. */
  projectionPaused?(reason: string): void;
  /** The disk is full or reports errors; `problem` says which. */
  diskFull?(problem: string): void;
  diskRecovered?(): void;
  /** An invariant broke or the disk is damaged. The store refuses all further calls and must be reopened. */
  failed?(error: LatticeError): void;
}

export interface AnnouncerOptions {
  readonly replica: Replica;
  readonly changes: Broadcast<Change<unknown> | Gap>;
  /** See `State.position`. */
  readonly position: (at?: Projected) => Uint8Array;
}

export class Announcer {
  readonly #options: AnnouncerOptions;
  readonly #listeners = new Set<StoreListener>();
  #paused = "";

  constructor(options: AnnouncerOptions) {
    this.#options = options;
  }

  listen(listener: StoreListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Reports the outcomes of one flush, which made the log durable up to `wseq`. */
  flushed(outcomes: readonly Outcome[], wseq: number): void {
    const systemSteps: Projected[] = [];
    for (const { report, projected } of outcomes) {
      for (const author of report.forkers) this.#tell((listener) => listener.forked?.(author));
      for (const step of projected) {
        assert(step.wseq <= wseq, "a write is on disk before it is reported");
        if (step.systemChanged) systemSteps.push(step);
        this.#publish(step);
      }
    }
    if (systemSteps.length > 0) this.#reportSystemChange(systemSteps);
    this.#reportPause();
    this.#tell((listener) => listener.witnessed?.(wseq));
  }

  takenBack(): void {
    this.#tell((listener) => listener.takenBack?.());
  }

  released(fromSeq: number): void {
    this.#tell((listener) => listener.released?.(fromSeq));
  }

  diskFull(problem: string): void {
    this.#tell((listener) => listener.diskFull?.(problem));
  }

  diskRecovered(): void {
    this.#tell((listener) => listener.diskRecovered?.());
  }

  failed(error: LatticeError): void {
    this.#tell((listener) => listener.failed?.(error));
  }

  #reportSystemChange(steps: readonly Projected[]): void {
    const lists = steps.map(({ addedChildren }) => addedChildren);
    const addedChildren = lists.every((list) => list !== undefined) ? lists.flat() : undefined;
    this.#tell((listener) => listener.systemChanged?.(addedChildren));
  }

  #reportPause(): void {
    const { replica, changes, position } = this.#options;
    const { paused } = replica.projection;
    if (paused === this.#paused) return;
    this.#paused = paused;
    // Makes streams read the state again. If it is paused, they end with the reason.
    changes.publish({ kind: "gap", position: position() });
    this.#tell((listener) => listener.projectionPaused?.(paused));
  }

  #publish(step: Projected): void {
    const { replica, changes } = this.#options;
    if (!changes.hasListeners) return;
    const position = this.#options.position(step);
    // An unfinished rebuild is reported when it ends.
    if (step.restarted && !replica.projection.isRebuilding) changes.publish({ kind: "gap", position });
    else if (step.events.length > 0) changes.publish({ kind: "change", events: step.events, position });
  }

  #tell(call: (listener: StoreListener) => void): void {
    for (const listener of this.#listeners) call(listener);
  }
}
