/**
 * Creates snapshots for followers that need one, and sends their chunks. There is one at a time: a view of
 * the state, written to a file while new requests are applied. The file is deleted when no follower needs it.
 */
import { LatticeError } from "@lattice/model";
import type { LogIndex, Message, Raft, SnapshotMeta } from "@lattice/raft";
import type { Exclusive } from "../exclusive.ts";
import type { Driver } from "../driver.ts";
import { PINNED_BYTES_MAX, SILENT_TIMEOUTS_MAX, SNAPSHOT_RETRY_MS } from "../limits.ts";
import type { MonotonicClock } from "../time/monotonic-clock.ts";
import { writePieces } from "./piece-file.ts";
import { CheckedFile } from "../repair/checked-file.ts";
import type { SnapshotFile, SnapshotFiles } from "./snapshot-files.ts";
import type { StateMachine } from "../state-machine.ts";

export interface SnapshotSenderOptions {
  readonly machine: Pick<StateMachine<unknown>, "checkpoint" | "view">;
  readonly machineTurn: Exclusive;
  readonly files: SnapshotFiles;
  readonly clock: MonotonicClock;
  readonly chunkBytesMax: number;
  readonly electionTimeoutMs: number;
  readonly send: (message: Message) => void;
  /** The file was damaged. A new snapshot replaces it. */
  readonly damaged: (error: LatticeError) => void;
  /** No snapshot could be made. Called for the first of several failures in a row. */
  readonly failed: (error: LatticeError) => void;
}

interface Offer {
  readonly driver: Driver;
  readonly snapshot: SnapshotMeta;
  readonly file: SnapshotFile;
  /** Applied since the offer. */
  pinnedBytes: number;
}

type Chunk = Message & { readonly type: "snapshot" };

export class SnapshotSender {
  readonly #options: SnapshotSenderOptions;
  #offer: Offer | undefined;
  #isFailing = false;
  /** The index of the snapshot that is being written. */
  #makingIndex: LogIndex | undefined;
  #making: Promise<void> | undefined;
  #notBeforeMs = -Infinity;

  constructor(options: SnapshotSenderOptions) {
    this.#options = options;
  }

  /** Receivers of the current snapshot need the log entries after this index. */
  get pinned(): LogIndex | undefined {
    return this.#offer?.snapshot.index ?? this.#makingIndex;
  }

  /** Starts or deletes a snapshot, if necessary. */
  poll(driver: Driver): void {
    const { raft } = driver;
    if (this.#offer !== undefined && !this.#isUsed(raft)) this.#forget();
    if (!raft.wantsSnapshot || this.#making !== undefined) return;
    if (this.#options.clock.nowMs() < this.#notBeforeMs) return;
    this.#making = this.#make(driver);
  }

  applied(bytes: number): void {
    if (this.#offer !== undefined) this.#offer.pinnedBytes += bytes;
  }

  /** Stops sending to followers that have been silent for too long, or whose disk is so slow that the log fills the memory. */
  tick(driver: Driver): void {
    const { clock, electionTimeoutMs } = this.#options;
    const sinceMs = clock.nowMs() - electionTimeoutMs * SILENT_TIMEOUTS_MAX;
    const pinnedBytes = this.#offer?.pinnedBytes ?? 0;
    for (const [id, { outgoing, heardAtMs }] of driver.raft.peers) {
      if (outgoing === undefined) continue;
      const isTooSlow = pinnedBytes > Math.max(PINNED_BYTES_MAX, outgoing.snapshot.sizeBytes);
      if (isTooSlow || heardAtMs < sinceMs) driver.input((raft) => raft.snapshotFailed(id));
    }
  }

  send(driver: Driver, chunk: Chunk): void {
    const offer = this.#offer;
    const { index, checksum } = chunk.snapshot;
    if (offer?.snapshot.index === index && offer.snapshot.checksum === checksum)
      void this.#read(offer, chunk);
    else driver.input((raft) => raft.snapshotFailed(chunk.to));
  }

  async close(): Promise<void> {
    await this.#making;
    this.#forget();
  }

  /** Never rejects. */
  async #make(driver: Driver): Promise<void> {
    const { machine, machineTurn, files, clock } = this.#options;
    let file: SnapshotFile | undefined;
    try {
      const taken = await machineTurn.run(async () => {
        await machine.checkpoint();
        // A slow disk may have cost this member its lead, and its log may now begin at a later snapshot than its state.
        if (driver.raft.role !== "leader") return undefined;
        const made = machine.view();
        // Later the log may be compacted.
        return { view: made, membership: driver.raft.membershipAt(made.id.index) };
      });
      if (taken === undefined) return;
      const { view, membership } = taken;
      await using pieces = view;
      this.#makingIndex = pieces.id.index;
      file = new CheckedFile(await files.create(`out-${pieces.id.index}`));
      const size = await writePieces(file, pieces.pieces());
      this.#offered({ driver, file, snapshot: { ...pieces.id, membership, ...size }, pinnedBytes: 0 });
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) this.#options.failed(LatticeError.from(error));
      this.#isFailing = true;
      // Raft still wants a snapshot, so `poll` tries again.
      this.#notBeforeMs = clock.nowMs() + SNAPSHOT_RETRY_MS;
      // The next start removes a file that is left.
      await file?.remove().catch(() => undefined);
    } finally {
      this.#makingIndex = undefined;
      this.#making = undefined;
    }
  }

  #offered(offer: Offer): void {
    const { driver, snapshot } = offer;
    this.#offer = offer;
    driver.input((raft) => raft.offerSnapshot(snapshot));
  }

  #isUsed(raft: Raft): boolean {
    const { driver, snapshot } = this.#offer!;
    if (driver.raft !== raft || raft.role !== "leader") return false;
    for (const { outgoing } of raft.peers.values()) {
      if (outgoing?.snapshot.index === snapshot.index) return true;
    }
    return false;
  }

  #forget(): void {
    const offer = this.#offer;
    if (offer === undefined) return;
    this.#offer = undefined;
    offer.driver.input((raft) => raft.offerSnapshot(undefined));
    // The next start removes a file that is left.
    void offer.file.remove().catch(() => undefined);
  }

  /** Never rejects. */
  async #read({ driver, file }: Offer, chunk: Chunk): Promise<void> {
    try {
      const data = await file.read(chunk.offset, this.#options.chunkBytesMax);
      if (!driver.isOver) this.#options.send({ ...chunk, data });
    } catch (error) {
      const isForgotten = this.#offer?.file !== file;
      if (!isForgotten && error instanceof LatticeError) {
        if (error.code === "corrupt") this.#options.damaged(error);
        this.#forget();
      }
      driver.input((raft) => raft.snapshotFailed(chunk.to));
    }
  }
}
