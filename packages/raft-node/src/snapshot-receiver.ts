/**
 * Receives a snapshot from the leader. Chunks are written to a file before they are acknowledged. When it is
 * complete, its state is staged beside the current one, and replaces it once the log refers to the snapshot.
 * After a crash in between, `settleStaged` finishes the work.
 */
import { LatticeError } from "@lattice/model";
import {
  NO_INDEX,
  type PersistentChange,
  type Persisted,
  type ReceivedChunk,
  type SnapshotMeta,
} from "@lattice/raft";
import type { Exclusive } from "./exclusive.ts";
import { readPieces } from "./piece-file.ts";
import type { SnapshotFile, SnapshotFiles } from "./snapshot-files.ts";
import type { StateMachine } from "./state-machine.ts";
import type { WriteSteps } from "./write-queue.ts";

export interface SnapshotReceiverOptions {
  readonly machine: Pick<StateMachine<unknown>, "stage" | "adopt">;
  readonly machineTurn: Exclusive;
  readonly files: SnapshotFiles;
  /** Resolves when no entry is being applied. */
  readonly idle: () => Promise<void>;
  /** The snapshot has replaced the state. */
  readonly adopted: (snapshot: SnapshotMeta) => void;
}

export class SnapshotReceiver implements WriteSteps {
  readonly #options: SnapshotReceiverOptions;
  #file: SnapshotFile | undefined;

  constructor(options: SnapshotReceiverOptions) {
    this.#options = options;
  }

  readonly keep = async ({ chunks }: PersistentChange): Promise<void> => {
    for (const chunk of chunks) await this.#keep(chunk);
    await this.#file?.sync();
  };

  readonly stage = async ({ install }: PersistentChange): Promise<void> => {
    const { machine, machineTurn } = this.#options;
    const { index, term, ...size } = install!;
    const file = this.#file;
    if (file === undefined) throw new LatticeError("internal", `snapshot ${index} is missing`);
    try {
      await machineTurn.run(() => machine.stage({ index, term }, readPieces(file, size)));
    } catch (error) {
      const known = LatticeError.from(error);
      throw known.code === "corrupt" ? damagedOnItsWay(known) : known;
    }
  };

  readonly adopt = async ({ install }: PersistentChange): Promise<void> => {
    const { machine, machineTurn, idle, adopted } = this.#options;
    await idle();
    await machineTurn.run(() => machine.adopt());
    await this.forget();
    adopted(install!);
  };

  async forget(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.remove().catch(() => undefined);
  }

  async #keep({ snapshot, offset, data }: ReceivedChunk): Promise<void> {
    if (offset === 0) {
      await this.forget();
      this.#file = await this.#options.files.create(`in-${snapshot.index}`);
    }
    await this.#file?.write(data, offset);
  }
}

function damagedOnItsWay(cause: LatticeError): LatticeError {
  return new LatticeError("corrupt", cause.message, { details: { ...cause.details, on: "its way" }, cause });
}

/**
 * Whether a snapshot was damaged in transit. This member's own data is intact, and the leader can send it
 * again.
 */
export function isDamagedOnItsWay({ code, details }: LatticeError): boolean {
  return code === "corrupt" && details["on"] === "its way";
}

/**
 * Finishes or discards an installation that a crash interrupted: if the log refers to the staged snapshot, it
 * replaces the state. Rejects with `corrupt` if state and log do not match.
 */
export async function settleStaged(
  machine: Pick<StateMachine<unknown>, "applied" | "stagedId" | "adopt" | "unstage">,
  { snapshot, base, entries }: Persisted,
): Promise<void> {
  const staged = machine.stagedId;
  const from = snapshot?.index ?? NO_INDEX;
  if (staged !== undefined) {
    const isWanted = staged.index === from && staged.term === snapshot?.term && machine.applied.index < from;
    await (isWanted ? machine.adopt() : machine.unstage());
  }
  const last = base.index + entries.length;
  const { index } = machine.applied;
  if (index >= from && index <= last) return;
  const what =
    index < from
      ? `the state is at entry ${index}, but the log starts after entry ${from}`
      : `the state is at entry ${index}, and the log ends at entry ${last}`;
  throw new LatticeError(
    "corrupt",
    `${what}: part of this member's data is missing, or was restored from another backup`,
  );
}
