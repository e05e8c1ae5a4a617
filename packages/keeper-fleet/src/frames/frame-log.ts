/** Commits the changes of one team in their order. All that arrive during a commit share the next one. Driver. */
import { raceSignal } from "@lattice/model";
import type { Fence } from "../engines/fence.ts";
import { encodeFrame } from "./frame.ts";

/** The number of the last frame is a part of the fence, so that a database that has lost a commit takes no later one. */
const COMMIT = [
  `update lattice.teams
   set seq = seq + 1, frame_bytes = frame_bytes + length($4::bytea), erased_seq = case when $5 then seq + 1 else erased_seq end
   where id = $1 and epoch = $2 and seq = $3 returning id, seq`,
  "insert into lattice.frames select id, seq, $4 from held",
];

export interface Commit {
  readonly bytes: number;
  /** Whether it removes a database, whose rows stay in earlier frames until the next snapshot. */
  readonly isErasing: boolean;
}

export class FrameLog {
  readonly #fence: Fence;
  readonly #onCommit: (commit: Commit) => void;
  #seq: number;
  #pending = { changes: [] as Uint8Array[], isErasing: false, isQueued: false };
  #last: Promise<void> = Promise.resolve();

  constructor(fence: Fence, seq: number, onCommit: (commit: Commit) => void) {
    this.#fence = fence;
    this.#seq = seq;
    this.#onCommit = onCommit;
  }

  /** All that is appended without an `await` in between is in one frame. */
  append(changes: readonly Uint8Array[], { isErasing = false } = {}): void {
    for (const change of changes) this.#pending.changes.push(change);
    this.#pending.isErasing ||= isErasing;
  }

  /** Resolves when the database has all changes so far. After an error, so do no later calls. */
  flush(): Promise<void> {
    if (this.#pending.changes.length > 0 && !this.#pending.isQueued) {
      this.#pending.isQueued = true;
      this.#last = this.#last.then(() => this.#commit());
    }
    return this.#last;
  }

  async #commit(): Promise<void> {
    const { changes, isErasing } = this.#pending;
    const { signal } = this.#fence;
    this.#pending = { changes: [], isErasing: false, isQueued: false };
    const frame = encodeFrame(changes);
    await raceSignal(this.#fence.run(COMMIT, [this.#seq++, frame, isErasing]), { signal });
    this.#onCommit({ bytes: frame.length, isErasing });
  }
}
