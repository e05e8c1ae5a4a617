/** Compares the states of both ends of a session. A copy that is being rebuilt has no state to compare, so each end waits for its own. Driver. */
import { differenceError, type Store } from "@lattice/kernel";
import type { LatticeError } from "@lattice/model";
import { digests, judgeDigest, peerDigest, type SessionExtension, type SessionPort } from "@lattice/sync";

export class StateCheck {
  readonly #store: Store;
  /** Undefined unless the peer answers requests for its digest. Release 0.6 ignores them. */
  #session: SessionPort | undefined;
  #running: Promise<LatticeError | undefined> | undefined;
  #isAnswerDue = false;

  constructor(store: Store) {
    this.#store = store;
  }

  /** `onAsked` is called with each request of the peer, before the answer. */
  extend(session: SessionPort, onAsked: () => void): SessionExtension {
    const extension = digests(session);
    const { receive } = extension;
    const digestRequest: typeof receive.digestRequest = (request) => {
      onAsked();
      // An honest peer asks one question at a time, so further ones need not pile up.
      if (this.#store.state?.isComplete !== false || this.#isAnswerDue)
        return receive.digestRequest!(request);
      this.#isAnswerDue = true;
      void this.#whenRebuilt().then(() => {
        this.#isAnswerDue = false;
        if (!session.isClosed) receive.digestRequest!(request);
      });
    };
    return {
      ...extension,
      flag: "digests",
      receive: { ...receive, digestRequest },
      open: () => (this.#session = session),
    };
  }

  /** Resolves with an error if the peer has the same writes but a different state. Rejects if the session ends first. */
  run(): Promise<LatticeError | undefined> {
    this.#running ??= this.#compare().finally(() => (this.#running = undefined));
    return this.#running;
  }

  async #compare(): Promise<LatticeError | undefined> {
    const store = this.#store;
    const session = this.#session;
    if (session === undefined || !store.isOpen) return undefined;
    if (store.state?.isComplete === false) await this.#whenRebuilt();
    const digest = await peerDigest(session);
    const isDifferent = store.isOpen && judgeDigest(store, digest) === "different";
    return isDifferent ? differenceError(store, session.peer, digest.summary) : undefined;
  }

  async #whenRebuilt(): Promise<void> {
    // A store that fails or closes ends the session itself.
    await this.#store.state?.rebuilt().catch(() => undefined);
  }
}
