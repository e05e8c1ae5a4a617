/**
 * The child store that a team has for one of the app's types from `defineJsonStore`. `team.storeOf` returns its `api`:
 * the live value of the store, and `submit`.
 *
 * The store opens on first use, and is created then if this device is an admin. Its id is derived from its name, so
 * admins who create it while apart get one store. Until one of them has, other members read the type's empty value, and
 * their `submit` fails with `unavailable`.
 */
import type { StoreHandle } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import type { JsonClient, JsonStoreType } from "@lattice/store";
import { liveOf } from "@lattice/store/live";
import { Watched } from "../reading/watched.ts";
import type { JsonStore } from "./json-store.ts";

/** What the store needs of its team. */
export interface OwnStoreHost {
  /** The team's root store. */
  readonly store: Pick<StoreHandle<unknown>, "child">;
  /** Aborts when the team closes. */
  readonly closed: AbortSignal;
  /** Counts a write as unsaved in the team's status, until the returned function is called. */
  noteUnsaved(): () => void;
}

export class OwnStore {
  readonly #type: JsonStoreType;
  readonly #host: OwnStoreHost;
  readonly #value: Watched<unknown>;
  /** The writes that the node has not answered. */
  readonly #writes = new Set<Promise<unknown>>();
  /** Set while the store is opening or open. A failure clears it. */
  #opening: Promise<StoreHandle<JsonClient>> | undefined;
  #isOpen = false;
  /** The same JSON gives the same object again, so that the app sees no change. */
  #last: { readonly text: string; readonly value: unknown } | undefined;
  readonly api: JsonStore<object, unknown>;

  constructor(type: JsonStoreType, host: OwnStoreHost) {
    this.#type = type;
    this.#host = host;
    const empty = type.json.empty();
    this.#value = new Watched({
      empty,
      stream: (signal) => this.#values(empty, signal),
      closed: host.closed,
    });
    this.api = Object.freeze({ ...liveOf(this.#value), submit: (op: object) => this.#submit(op) });
  }

  /**
   * Opens the store, and creates it if it is missing and this device may. After a failure, the next call tries again.
   */
  open(): Promise<StoreHandle<JsonClient>> {
    this.#opening ??= this.#openChild();
    return this.#opening;
  }

  /** Resolves when all writes so far are on disk or have failed. */
  async save(): Promise<void> {
    // The caller of each write gets its error.
    await Promise.allSettled(this.#writes);
  }

  /** Like `save`, but also waits until the live value shows all that the node has. It never rejects either. */
  async flush(): Promise<void> {
    await this.save();
    // A store that is not open has taken no write, and may not exist. So there is no value to wait for.
    if (!this.#isOpen) return;

    const value = this.#value;
    // The stream reports a write a little late. This restarts it, and `isCurrent` is false until its first value.
    value.refresh();
    // A value that is not ready shows nothing outdated, and never gets ready if nobody watches it. One with an error
    // may never become current.
    const isDone = (): boolean =>
      value.isCurrent || !value.read().isReady || value.read().error !== undefined;
    if (isDone()) return;

    await new Promise<void>((resolve) => {
      const stopWatching = value.watch(() => {
        if (!isDone()) return;
        stopWatching();
        resolve();
      });
    });
  }

  async close(): Promise<void> {
    // A store that has failed to open needs no closing.
    const handle = await this.#opening?.catch(() => undefined);
    await handle?.close();
  }

  #openChild(): Promise<StoreHandle<JsonClient>> {
    const type = this.#type;
    const { store, closed: signal } = this.#host;
    // The type `acme:poll` has the store `acme.poll`. The store's id is derived from this name, so it must never
    // change.
    const name = type.type.replace(":", ".");
    return store
      .child(name, { type, create: true, window: type.json.window, signal })
      .then((handle) => {
        this.#isOpen = true;
        return handle;
      })
      .catch((cause: unknown) => {
        this.#opening = undefined;
        // Any member can open a store that exists. So `permission-denied` means that the store is missing, and that
        // this device may not create it.
        if (LatticeError.from(cause).code !== "permission-denied") throw cause;
        const text = `the team has no store for ${type.type} yet: an admin must open this version of the app first`;
        throw new LatticeError("unavailable", text, { cause, details: { child: "missing" } });
      });
  }

  async #submit(op: object): Promise<void> {
    const request = this.#type.json.encode(op);
    const noteSaved = this.#host.noteUnsaved();
    const write = this.open()
      .then(({ client }) => client.submit(request))
      .finally(noteSaved);

    this.#writes.add(write);
    await write.finally(() => this.#writes.delete(write));
    // `submit` promises that the live value shows the write.
    await this.flush();
  }

  /** Yields the value of the store, now and after each change. */
  async *#values(empty: unknown, signal: AbortSignal): AsyncIterable<unknown> {
    try {
      const { client } = await this.open();
      for await (const { value: text } of client.watch({}, { signal })) {
        if (text !== this.#last?.text) this.#last = { text, value: JSON.parse(text) };
        yield this.#last.value;
      }
    } catch (error) {
      // A store that no admin has created counts as empty, so that the app does not wait for it. The error is still
      // thrown, so that `Watched` retries and finds the store once it exists. `unavailable` counts as temporary, so the
      // app does not see it.
      const isMissing = LatticeError.from(error).details["child"] === "missing";
      if (isMissing) yield empty;
      throw error;
    }
  }
}
