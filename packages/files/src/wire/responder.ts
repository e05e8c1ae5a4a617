/** Answers the requests of members about the files of one store. */
import { toHex, type PubKey } from "@lattice/model";
import type { CutFiles } from "../cut-files.ts";
import type { Blobs } from "../disk/blobs.ts";
import { keyOf } from "../disk/chunk-list.ts";
import type { Prefetcher } from "../prefetcher.ts";
import type { Notes } from "../notes.ts";
import {
  Answer,
  blobFrames,
  heldFrame,
  stampFrame,
  type FileRequest,
  type StatusRequest,
} from "./protocol.ts";
import type { Frames, Served } from "./serve-channel.ts";
import type { Stamper } from "./stamper.ts";
import type { StoreHost } from "../store-host.ts";

interface ResponderOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly prefetcher: Prefetcher;
  readonly cutFiles: CutFiles;
  readonly stamper: Stamper;
  readonly closing: AbortSignal;
  readonly isReleasing: (key: string) => boolean;
  readonly onNoted: () => void;
}

export class Responder implements Served {
  readonly #options: ResponderOptions;

  constructor(options: ResponderOptions) {
    this.#options = options;
  }

  async answer(peer: PubKey, request: FileRequest): Promise<Frames | undefined> {
    const { host, blobs, stamper, closing } = this.#options;
    if (closing.aborted || !host.mayRead(peer)) return undefined;
    if (request.kind === "status") return this.#status(peer, request);
    if (request.kind === "stamp") return [stampFrame(await stamper.stamp())];
    // A read can be a download from a bucket, which a request with a wrong size must not cause.
    const mayBeHere = blobs.has(request) || blobs.isSetAside(request.name);
    const bytes = mayBeHere ? await blobs.get(request.name) : undefined;
    return bytes?.length === request.bytes ? this.#pieces(bytes) : blobFrames(undefined);
  }

  *#pieces(blob: Uint8Array): Iterable<Uint8Array> {
    for (const frame of blobFrames(blob)) {
      yield frame;
      this.#options.host.onPiece?.();
    }
  }

  async *#status(
    peer: PubKey,
    { file, holds, keep, attest, isOld }: StatusRequest,
  ): AsyncIterable<Uint8Array> {
    const { host, blobs, notes, prefetcher, cutFiles, stamper, isReleasing, onNoted } = this.#options;
    const key = keyOf(file);
    if (keep && host.take && !(await host.take(peer, file))) return yield Uint8Array.of(Answer.full);
    if (keep) cutFiles.noteAsked(key);
    // A file that the state does not refer to will be freed, so it does not count as held.
    const isKept = (): boolean => host.references().has(key) && !isReleasing(key);
    if (host.references().has(key)) notes.noteHolder(key, toHex(peer), holds);
    await blobs.lookFor(file);
    if (attest && isKept() && (await blobs.isComplete(file)))
      for await (const _ of blobs.reread(file)) yield Uint8Array.of(Answer.busy);
    const isComplete = await blobs.isComplete(file);
    if (isComplete) await blobs.flush();
    if (isComplete && attest) notes.forgetHolders(key);
    onNoted();
    const isFull = keep && !isComplete && isKept() && !(await prefetcher.keep(file));
    const heldBytes = await blobs.heldBytes(file);
    // The last chunk may have arrived after the flush.
    if (!isComplete && heldBytes === Number(file.size)) await blobs.flush();
    const keptBytes = isKept() ? heldBytes : undefined;
    stamper.noteAnswer(key, keptBytes === Number(file.size));
    yield isFull && isOld !== true ? Uint8Array.of(Answer.full) : heldFrame(keptBytes);
  }
}
