/** Sends the parts of this node's snapshots to a peer that asks, and fetches those of the peer's (pruning.md §5). */
import { LatticeError } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { goneError } from "../channel.ts";
import type { SessionExtension, SharedPort } from "../extension.ts";
import { checkShape, type Frame } from "../frames.ts";
import { ARCHIVE_REQUESTS_MAX } from "../limits.ts";

const REFUSED: sync.SnapshotPart = { part: new Uint8Array(0) };

/** Undefined if this node lacks the archive of that checkpoint, or the peer may not have it. */
export type ArchiveServer = (checkpoint: Uint8Array, index: number) => Promise<sync.SnapshotPart | undefined>;

export class SnapshotExtension implements SessionExtension {
  readonly #session: SharedPort;
  readonly #serveArchive: ArchiveServer | undefined;
  /** Oldest first. Undefined once the session has ended. */
  #unanswered: PromiseWithResolvers<sync.SnapshotPart>[] | undefined = [];
  /** An archive takes time to read, and later answers must wait for that. */
  #answering: Promise<unknown> = Promise.resolve();
  #waitingCount = 0;

  readonly receive: SessionExtension["receive"] = {
    snapshotRequest: ({ index, archive }) => {
      if (archive === undefined && this.#waitingCount === 0)
        return this.#session.send(() => this.#answer(index));
      checkShape("snapshotRequest", ++this.#waitingCount <= ARCHIVE_REQUESTS_MAX);
      const checkpoint = archive?.slice();
      this.#answering = this.#answering.then(() => this.#answerInTurn(index, checkpoint));
    },
    snapshotPart: (answer) => {
      const request = this.#unanswered?.shift();
      checkShape("snapshotPart", request !== undefined);
      request!.resolve(answer);
    },
  };

  constructor(session: SharedPort, serveArchive?: ArchiveServer) {
    this.#session = session;
    this.#serveArchive = serveArchive;
  }

  /** Of the peer's present snapshot, or of the archive of an earlier checkpoint. The part is not checked yet. Rejects if the session ends first. */
  async fetch(index: number, archive?: Uint8Array): Promise<Uint8Array> {
    const { part } = await this.#ask({ index, ...(archive && { archive }) });
    if (part.length > 0) return part;
    throw new LatticeError("unavailable", "the peer does not send its snapshot");
  }

  /** Undefined if the peer does not offer the archive of this checkpoint. */
  async offerOf(archive: Uint8Array): Promise<sync.ArchiveOffer | undefined> {
    return (await this.#ask({ index: 0, archive })).offer;
  }

  close(): void {
    for (const { reject } of this.#unanswered ?? []) reject(goneError());
    this.#unanswered = undefined;
  }

  #ask(snapshotRequest: sync.SnapshotRequest): Promise<sync.SnapshotPart> {
    if (this.#unanswered === undefined) return Promise.reject(goneError());
    const request = Promise.withResolvers<sync.SnapshotPart>();
    this.#unanswered.push(request);
    this.#session.send({ oneofKind: "snapshotRequest", snapshotRequest });
    return request.promise;
  }

  async #answerInTurn(index: number, archive: Uint8Array | undefined): Promise<void> {
    const isAsked = archive !== undefined && this.#unanswered !== undefined;
    // The peer then asks another member.
    const found = isAsked ? await this.#serveArchive?.(archive, index).catch(() => undefined) : undefined;
    this.#waitingCount -= 1;
    if (this.#unanswered === undefined) return;
    this.#session.send(() => (archive === undefined ? this.#answer(index) : this.#frameOf(found)));
  }

  #answer(index: number): Frame {
    const { snapshot } = this.#session.store.history;
    return this.#frameOf(snapshot && index < snapshot.partCount ? { part: snapshot.part(index) } : undefined);
  }

  #frameOf(answer: sync.SnapshotPart = REFUSED): Frame {
    return { oneofKind: "snapshotPart", snapshotPart: this.#session.mayRead() ? answer : REFUSED };
  }
}
