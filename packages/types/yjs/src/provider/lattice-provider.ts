/** Connects a `Y.Doc` to a document of a `lattice:yjs` store, with the interface that editors know from other Yjs providers. */
import { checkOptions, concatBytes, LatticeError, type ErrorCode, type Methods } from "@lattice/store";
import { ObservableV2 } from "lib0/observable";
import { uuidv4 } from "lib0/random";
import { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import type { DocumentsClient } from "../gen/lattice/yjs/v1/yjs.client.ts";
import type { Baseline } from "../gen/lattice/yjs/v1/yjs.ts";
import { MERGE_MS_DEFAULT } from "../limits.ts";
import { AwarenessBridge } from "./awareness-bridge.ts";
import { Outbox } from "./outbox.ts";
import { retryMs } from "./pacer.ts";
import { deletionsBeyond } from "./unsent.ts";

export interface ProviderOptions {
  /** Default: true. */
  readonly connect?: boolean;
  /** Default: a new one, which ends with the provider. */
  readonly awareness?: Awareness;
  /** After a write, edits are collected for this time and then share one write. Default: 50. */
  readonly mergeMs?: number;
}

export type ProviderStatus = "connecting" | "connected" | "disconnected";

export interface ProviderEvents {
  status: (event: { status: ProviderStatus }) => void;
  sync: (isSynced: boolean) => void;
  /** The same as `sync`. Some editors listen for this name. */
  synced: (isSynced: boolean) => void;
  /** The store refuses something, such as the edits of a reader. */
  error: (error: LatticeError) => void;
  /** The stream broke. The provider connects again by itself. */
  "connection-error": (error: LatticeError) => void;
  /** A revocation has brought back deleted content, which only a new `Y.Doc` can show. */
  stale: () => void;
}

type Client = Pick<Methods<DocumentsClient>, "push" | "watch" | "setAwareness">;

/** After these errors, a retry would fail in the same way. */
const FINAL: ReadonlySet<ErrorCode> = new Set([
  "invalid-argument",
  "not-found",
  "unimplemented",
  "unauthenticated",
  "permission-denied",
]);

const page = globalThis as Partial<EventTarget>;

export class LatticeProvider extends ObservableV2<ProviderEvents> {
  readonly name: string;
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  /** Resolves when the document first has the content of the store. Rejects if the store refuses to send it. */
  readonly whenSynced: Promise<void>;

  readonly #client: Client;
  /** Ties the cursor to the stream, so that the store removes it even if this editor cannot. */
  readonly #editor: string = uuidv4();
  readonly #ownsAwareness: boolean;
  readonly #outbox: Outbox;
  readonly #cursors: AwarenessBridge;
  readonly #firstSync = Promise.withResolvers<void>();
  #status: ProviderStatus = "disconnected";
  #stream: AbortController | undefined;
  #retry: ReturnType<typeof setTimeout> | undefined;
  #failureCount = 0;
  #refusal: LatticeError | undefined;
  #firstCutCount: number | undefined;
  #isStale = false;
  #isDestroyed = false;

  constructor(client: Client, name: string, doc: Y.Doc, options: ProviderOptions = {}) {
    super();
    checkOptions("LatticeProvider", options, {
      connect: "boolean?",
      awareness: "object?",
      mergeMs: "number?",
    });
    const { connect = true, awareness, mergeMs = MERGE_MS_DEFAULT } = options;
    checkArguments(client, doc, mergeMs);
    this.name = name;
    this.doc = doc;
    this.awareness = awareness ?? new Awareness(doc);
    this.whenSynced = this.#firstSync.promise;
    // A program need not await it.
    this.whenSynced.catch(() => undefined);
    this.#client = client;
    this.#ownsAwareness = awareness === undefined;
    const onError = (error: LatticeError): void => this.emit("error", [error]);
    const push = (update: Uint8Array) => client.push({ name, update });
    this.#outbox = new Outbox({ doc, mergeMs, push, onError, onBehind: () => this.#restart() });
    this.#cursors = new AwarenessBridge({
      awareness: this.awareness,
      mergeMs,
      origin: this,
      set: (own) => client.setAwareness({ name, editor: this.#editor, ...own }),
      onError,
    });
    doc.on("update", this.#onUpdate);
    doc.on("destroy", this.#onDestroy);
    page.addEventListener?.("pagehide", this.#onPageHide);
    if (connect) this.connect();
  }

  get status(): ProviderStatus {
    return this.#status;
  }

  /** Whether the document has the content of the store and follows it. */
  get synced(): boolean {
    return this.#status === "connected";
  }

  get hasUnsavedEdits(): boolean {
    return !this.#outbox.isEmpty;
  }

  /** Resolves when all edits so far are on the disk of the store. Waits for a connection, and rejects if the store refuses. */
  async flush({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    if (this.#refusal !== undefined) throw this.#refusal;
    await this.#outbox.flush(signal);
  }

  connect(): void {
    if (this.#stream !== undefined || this.#isDestroyed) return;
    clearTimeout(this.#retry);
    this.#refusal = undefined;
    const { signal } = (this.#stream = new AbortController());
    this.#setStatus("connecting");
    this.#follow(signal).catch((error: unknown) => {
      if (!signal.aborted) this.#noteBreak(LatticeError.from(error));
    });
  }

  /** Edits wait for the next `connect`. */
  disconnect(): void {
    page.removeEventListener?.("pageshow", this.#onPageShow);
    this.#outbox.pause();
    this.#endStream();
  }

  /** Sends the remaining edits if it is connected. To be sure that they are saved, await `flush` first. */
  override destroy(): void {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    this.doc.off("update", this.#onUpdate);
    this.doc.off("destroy", this.#onDestroy);
    page.removeEventListener?.("pagehide", this.#onPageHide);
    page.removeEventListener?.("pageshow", this.#onPageShow);
    this.#outbox.close();
    this.#endStream();
    this.#firstSync.reject(
      new LatticeError("closed", "the provider was destroyed before it had the document"),
    );
    if (this.#ownsAwareness) this.awareness.destroy();
    super.destroy();
  }

  readonly #onDestroy = (): void => this.destroy();

  /** The page may never run again. In the back/forward cache, its stream would stay open. */
  readonly #onPageHide = (): void => {
    // The page is going away, so nobody could act on an error.
    this.flush().catch(() => undefined);
    if (this.#stream === undefined) return;
    page.addEventListener?.("pageshow", this.#onPageShow, { once: true });
    this.#endStream();
  };

  readonly #onPageShow = (): void => this.connect();

  readonly #onUpdate = (
    _update: Uint8Array,
    origin: unknown,
    _doc: Y.Doc,
    transaction: Y.Transaction,
  ): void => {
    if (origin !== this) this.#outbox.add((unsent) => unsent.addTransaction(transaction));
  };

  async #follow(signal: AbortSignal): Promise<void> {
    const request = { name: this.name, editor: this.#editor, stateVector: Y.encodeStateVector(this.doc) };
    const pieces: Uint8Array[] = [];
    for await (const event of this.#client.watch(request, { signal })) {
      if (signal.aborted) return;
      const { update, more, continued, baseline, audience } = event;
      if (!continued) pieces.length = 0;
      if (audience !== undefined) this.#cursors.show(audience.editors);
      if (update.length > 0) pieces.push(update);
      if (more || pieces.length === 0) continue;
      const whole = concatBytes(...pieces.splice(0));
      this.#receive(whole);
      if (baseline !== undefined) this.#reconcile(whole, baseline);
      // A listener may have disconnected.
      if (baseline !== undefined && !signal.aborted) this.#noteSynced();
    }
    throw new LatticeError("unavailable", "the store has ended the stream");
  }

  #receive(update: Uint8Array): void {
    try {
      Y.applyUpdate(this.doc, update, this);
    } catch (error) {
      // Yjs passes on the errors of observers, after it has applied the update.
      this.emit("error", [LatticeError.from(error)]);
    }
  }

  /** Sends what the store lacks: edits from before the provider, and those that a node has lost. */
  #reconcile(update: Uint8Array, { stateVector, cutCount }: Baseline): void {
    const stored = Y.decodeStateVector(stateVector);
    const local = Y.decodeStateVector(Y.encodeStateVector(this.doc));
    this.#outbox.add((unsent) => unsent.addInsertions({ stored, local }));
    const deletions = deletionsBeyond(this.doc, Y.decodeUpdate(update).ds);
    this.#firstCutCount ??= cutCount;
    // After a revocation, what the store lacks may be the edits of the revoked member, which must not come back.
    if (cutCount === this.#firstCutCount) this.#outbox.add((unsent) => unsent.addDeletions(deletions));
    else if (deletions.clients.size > 0 && !this.#isStale) {
      this.#isStale = true;
      this.emit("stale", []);
    }
  }

  #noteSynced(): void {
    this.#failureCount = 0;
    this.#outbox.open();
    this.#cursors.open();
    this.#firstSync.resolve();
    this.#setStatus("connected");
  }

  #noteBreak(error: LatticeError): void {
    this.#outbox.pause();
    if (FINAL.has(error.code)) {
      this.#refusal = error;
      this.#firstSync.reject(error);
      this.#outbox.fail(error);
      this.#endStream();
      this.emit("error", [error]);
    } else {
      this.#endStream(retryMs(++this.#failureCount));
      this.emit("connection-error", [error]);
    }
  }

  #restart(): void {
    if (this.#stream === undefined) return;
    this.#outbox.pause();
    this.#endStream(0);
  }

  #endStream(reconnectAfterMs?: number): void {
    this.#stream?.abort();
    this.#stream = undefined;
    clearTimeout(this.#retry);
    if (reconnectAfterMs !== undefined) this.#retry = setTimeout(() => this.connect(), reconnectAfterMs);
    this.#cursors.close();
    this.#setStatus("disconnected");
  }

  #setStatus(status: ProviderStatus): void {
    if (status === this.#status) return;
    const wasSynced = this.synced;
    this.#status = status;
    const { synced } = this;
    this.emit("status", [{ status }]);
    if (synced === wasSynced) return;
    this.emit("sync", [synced]);
    this.emit("synced", [synced]);
  }
}

function checkArguments(client: Client, doc: Y.Doc, mergeMs: number): void {
  const fail = (message: string): never => {
    throw new LatticeError("invalid-argument", message);
  };
  if (typeof client?.setAwareness !== "function")
    fail("the first argument must be the client of a lattice:yjs store");
  if (!(doc instanceof Y.Doc))
    fail("the third argument must be a Y.Doc; if it is one, the program has two copies of yjs");
  if (!(Number.isFinite(mergeMs) && mergeMs >= 0)) fail("mergeMs must be a number from 0 up");
}
