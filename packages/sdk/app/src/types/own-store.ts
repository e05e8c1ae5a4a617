/** The child store that a team has for one JSON type. Its id is derived, so admins who create it while apart get one store. */
import type { StoreHandle } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import type { JsonClient, JsonStoreType } from "@lattice/store";
import { liveOf } from "@lattice/store/live";
import { Watched } from "../reading/watched.ts";
import type { JsonStore } from "./json-store.ts";

export interface OwnStoreHost {
  readonly store: Pick<StoreHandle<unknown>, "child">;
  readonly closed: AbortSignal;
  /** Counts a write as unsaved, until the returned function is called. */
  noteUnsaved(): () => void;
}

export class OwnStore {
  readonly #type: JsonStoreType;
  readonly #host: OwnStoreHost;
  readonly #value: Watched<unknown>;
  readonly #writes = new Set<Promise<unknown>>();
  #opening: Promise<StoreHandle<JsonClient>> | undefined;
  #handle: StoreHandle<JsonClient> | undefined;
  #last: { readonly text: string; readonly value: unknown } | undefined;
  readonly face: JsonStore<object, unknown>;

  constructor(type: JsonStoreType, host: OwnStoreHost) {
    this.#type = type;
    this.#host = host;
    const empty = type.json.empty();
    this.#value = new Watched({
      empty,
      stream: (signal) => this.#values(empty, signal),
      closed: host.closed,
    });
    this.face = Object.freeze({ ...liveOf(this.#value), submit: (op: object) => this.#submit(op) });
  }

  /** Creates the store if this device may. After a failure, the next call tries again. */
  open(): Promise<StoreHandle<JsonClient>> {
    const type = this.#type;
    const { store, closed: signal } = this.#host;
    return (this.#opening ??= store
      .child(type.type.replace(":", "."), { type, create: true, window: type.json.window, signal })
      .then((handle) => (this.#handle = handle))
      .catch((cause: unknown) => {
        this.#opening = undefined;
        if (LatticeError.from(cause).code !== "permission-denied") throw cause;
        const text = `the team has no store for ${type.type} yet: an admin must open this version of the app first`;
        throw new LatticeError("unavailable", text, { cause, details: { child: "missing" } });
      }));
  }

  /** Resolves when all writes so far have ended. */
  async save(): Promise<void> {
    // The caller of each write gets its error.
    await Promise.allSettled(this.#writes);
  }

  /** Also waits until the value shows all that the node has. */
  async flush(): Promise<void> {
    await this.save();
    if (this.#handle === undefined) return;
    const value = this.#value;
    value.refresh();
    const isDone = (): boolean =>
      value.isCurrent || !value.read().isReady || value.read().error !== undefined;
    if (isDone()) return;
    await new Promise<void>((resolve) => {
      const stop = value.watch(() => isDone() && resolve(stop()));
    });
  }

  async close(): Promise<void> {
    // A store that has not opened needs no closing.
    await (await this.#opening?.catch(() => undefined))?.close();
  }

  async #submit(op: object): Promise<void> {
    const request = this.#type.json.encode(op);
    const noteSaved = this.#host.noteUnsaved();
    const write = this.open()
      .then(({ client }) => client.submit(request))
      .finally(noteSaved);
    this.#writes.add(write);
    await write.finally(() => this.#writes.delete(write));
    await this.flush();
  }

  async *#values(empty: unknown, signal: AbortSignal): AsyncIterable<unknown> {
    try {
      for await (const { value: text } of (await this.open()).client.watch({}, { signal })) {
        if (text !== this.#last?.text) this.#last = { text, value: JSON.parse(text) };
        yield this.#last.value;
      }
    } catch (error) {
      // The stream starts again after the error.
      if (LatticeError.from(error).details["child"] === "missing") yield empty;
      throw error;
    }
  }
}
