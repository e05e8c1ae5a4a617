/** Sends the parts of this node's snapshot to a peer that asks, and fetches those of the peer's (pruning.md §5). */
import { LatticeError } from "@lattice/model";
import { goneError } from "../channel.ts";
import type { SessionExtension, SharedPort } from "../extension.ts";
import { checkShape, type Frame } from "../frames.ts";

const REFUSED = new Uint8Array(0);

export class SnapshotExtension implements SessionExtension {
  readonly #session: SharedPort;
  /** Oldest first. Undefined once the session has ended. */
  #unanswered: PromiseWithResolvers<Uint8Array>[] | undefined = [];

  readonly receive: SessionExtension["receive"] = {
    snapshotRequest: ({ index }) => this.#session.send(() => this.#answer(index)),
    snapshotPart: ({ part }) => {
      const request = this.#unanswered?.shift();
      checkShape("snapshotPart", request !== undefined);
      if (part.length > 0) request!.resolve(part);
      else request!.reject(new LatticeError("unavailable", "the peer does not send its snapshot"));
    },
  };

  constructor(session: SharedPort) {
    this.#session = session;
  }

  /** The part is not checked yet. Rejects if the session ends first. */
  fetch(index: number): Promise<Uint8Array> {
    if (this.#unanswered === undefined) return Promise.reject(goneError());
    const request = Promise.withResolvers<Uint8Array>();
    this.#unanswered.push(request);
    this.#session.send({ oneofKind: "snapshotRequest", snapshotRequest: { index } });
    return request.promise;
  }

  close(): void {
    for (const { reject } of this.#unanswered ?? []) reject(goneError());
    this.#unanswered = undefined;
  }

  #answer(index: number): Frame {
    const { snapshot } = this.#session.store.history;
    const isThere = snapshot !== undefined && index < snapshot.partCount && this.#session.mayRead();
    return { oneofKind: "snapshotPart", snapshotPart: { part: isThere ? snapshot.part(index) : REFUSED } };
  }
}
