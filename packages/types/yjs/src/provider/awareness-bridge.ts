/** Keeps a Yjs `Awareness` and the presence of the store in step. */
import { LatticeError } from "@lattice/store";
import type { Awareness } from "y-protocols/awareness";
import type { Editor } from "../gen/lattice/yjs/v1/yjs.ts";
import { Pacer } from "./pacer.ts";
import { RemoteStates } from "./remote-states.ts";

export interface AwarenessBridgeOptions {
  readonly awareness: Awareness;
  readonly mergeMs: number;
  /** The origin of the changes that the bridge makes. */
  readonly origin: unknown;
  readonly set: (own: Omit<Editor, "author">) => Promise<unknown>;
  readonly onError: (error: LatticeError) => void;
}

type Changes = Record<"added" | "updated" | "removed", number[]>;

export class AwarenessBridge {
  readonly #options: AwarenessBridgeOptions;
  readonly #pacer = new Pacer(() => this.#send());
  readonly #others: RemoteStates;
  /** All client ids that this editor has had. The store may still list it under an earlier one. */
  readonly #ownClients = new Set<number>();
  #isOpen = false;
  /** The client under which the store may have the local state. */
  #sentClient: number | undefined;

  constructor(options: AwarenessBridgeOptions) {
    this.#options = options;
    this.#others = new RemoteStates(options.awareness, options.origin);
  }

  /** Must be called for every new stream: a client may continue on a node or in a tab that lacks the local state. */
  open(): void {
    this.#isOpen = true;
    this.#options.awareness.on("update", this.#onUpdate);
    this.#options.awareness.doc.on("update", this.#onEdit);
    this.#renew();
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#options.awareness.off("update", this.#onUpdate);
    this.#options.awareness.doc.off("update", this.#onEdit);
    this.#pacer.hurry();
    this.show([]);
  }

  show(editors: readonly Editor[]): void {
    this.#ownClients.add(this.#options.awareness.clientID);
    this.#change(() => this.#others.replace(editors.filter(({ client }) => !this.#ownClients.has(client))));
  }

  /** Awareness renews its own state every 15 seconds, which also keeps the presence alive. */
  readonly #onUpdate = (changes: Changes, origin: unknown): void => {
    if (Object.values(changes).flat().includes(this.#options.awareness.clientID)) this.#pacer.request();
    // Another provider removes the editors that it has lost, even if the store still has them.
    if (changes.removed.length > 0 && origin !== this.#options.origin && origin !== "timeout")
      queueMicrotask(() => this.#change(() => this.#others.restore(changes.removed)));
  };

  readonly #onEdit = (): void => {
    const { awareness } = this.#options;
    if (awareness.clientID !== awareness.doc.clientID) this.#pacer.request();
  };

  /**
   * Yjs changes the clientID of a document that becomes a subdocument or receives edits under its own id. Awareness keeps
   * the old one, so editors would draw their own cursor as another person's.
   */
  #followClientId(): void {
    const { awareness } = this.#options;
    if (awareness.clientID === awareness.doc.clientID) return;
    const state = awareness.getLocalState();
    this.#ownClients.add(awareness.clientID);
    this.#change(() => awareness.setLocalState(null));
    awareness.clientID = awareness.doc.clientID;
    this.#change(() => awareness.setLocalState(state));
    this.#renew();
  }

  /** Raises the clock, because others ignore the clock 0 and one that they have seen. */
  #renew(): void {
    const { awareness } = this.#options;
    if (this.#localState() !== null) this.#change(() => awareness.setLocalState(awareness.getLocalState()));
  }

  /** A member has few presence values, so the subdocuments that nobody edits must not use them up. */
  #localState(): object | null {
    const { awareness } = this.#options;
    const state = this.#isOpen ? awareness.getLocalState() : null;
    return state !== null && awareness.doc._item !== null && Object.keys(state).length === 0 ? null : state;
  }

  /** Awareness passes on the errors of its listeners, after it has made the change. */
  #change(change: () => void): void {
    try {
      change();
    } catch (error) {
      queueMicrotask(() => this.#options.onError(LatticeError.from(error)));
    }
  }

  async #send(): Promise<number> {
    const { awareness, set, mergeMs, onError } = this.#options;
    if (this.#isOpen) this.#followClientId();
    const state = this.#localState();
    const client = state === null ? this.#sentClient : awareness.clientID;
    if (client === undefined) return 0;
    this.#sentClient = state === null ? undefined : client;
    const clock = awareness.meta.get(client)?.clock ?? 0;
    try {
      await set({ client, clock, state: state === null ? "" : JSON.stringify(state) });
    } catch (caught) {
      const error = LatticeError.from(caught);
      if (error.code === "too-large") queueMicrotask(() => onError(error));
    }
    return this.#isOpen ? mergeMs : 0;
  }
}
