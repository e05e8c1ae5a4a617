/**
 * The child store that a team has for one of the app's types from `defineJsonStore`. `team.storeOf` returns its `api`:
 * the live value of the store, `submit`, and its queries.
 *
 * The store opens on first use, and is created then if this device is an admin. Its id is derived from its name, so
 * admins who create it while apart get one store. Until one of them has, other members read the type's empty value, and
 * their `submit` fails with `unavailable`.
 */
import type { StoreHandle } from "@lattice/handle";
import { checkCalls, LatticeError } from "@lattice/model";
import {
  jsonClient,
  type JsonClient,
  type JsonQueries,
  type JsonStoreType,
  type TypedJsonClient,
} from "@lattice/store";
import { liveOf, type Live } from "@lattice/store/live";
import { Watched } from "../reading/watched.ts";
import type { JsonStore } from "./json-store.ts";
import { SharedValues } from "./shared-values.ts";

type Client = TypedJsonClient<object, unknown, JsonQueries>;

/** The type checks the operation and the query, and has better words for them. */
const QUERY = ["the name: any?", "the arguments: any?"];
const RULES = {
  rejecting: { submit: ["the operation: any?"], query: QUERY, upgrade: [{ acceptChanges: "boolean?" }] },
  throwing: { live: QUERY },
};

/** What the store needs of its team. */
export interface OwnStoreHost {
  /** The team's root store. */
  readonly store: Pick<StoreHandle<unknown>, "child" | "firstSync">;
  /** Aborts when the team closes. */
  readonly closed: AbortSignal;
  /** Counts a write as unsaved in the team's status, until the returned function is called. */
  noteUnsaved(): () => void;
}

export class OwnStore {
  readonly #type: JsonStoreType;
  readonly #host: OwnStoreHost;
  readonly #value: Watched<unknown>;
  readonly #liveQueries: SharedValues;
  /** The writes that the node has not answered. */
  readonly #writes = new Set<Promise<unknown>>();
  /** Set while the store is opening or open. A failure clears it. */
  #opening: Promise<StoreHandle<JsonClient>> | undefined;
  #isOpen = false;
  /** Set while `ready` waits, because each call must return the same promise then. */
  #whenReady: Promise<unknown> | undefined;
  /** Whether the value has been loaded after the node's first sync. */
  #isSynced = false;
  readonly api: JsonStore<object, unknown, JsonQueries>;

  constructor(type: JsonStoreType, host: OwnStoreHost) {
    this.#type = type;
    this.#host = host;
    const empty = type.json.empty();
    this.#value = new Watched({
      empty,
      stream: this.#streamOf(
        (client, signal) => client.watch({ signal }),
        () => empty,
      ),
      closed: host.closed,
    });
    this.#liveQueries = new SharedValues(host.closed);
    const live = liveOf(this.#value);
    this.api = Object.freeze({
      ...live,
      ready: () => (this.#whenReady ??= this.#ready(live).finally(() => (this.#whenReady = undefined))),
      ...checkCalls(
        "",
        {
          submit: (op: object) => this.#submit(op),
          query: (name: string, args: unknown) => this.#query(name, args),
          live: (name: string, args: unknown) => this.#live(name, args),
          upgrade: (options: { acceptChanges?: boolean } = {}) => this.#upgrade(options),
        },
        RULES,
      ),
    });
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

  /** Like `save`, but also waits until the live values show all that the node has. It never rejects either. */
  async flush(): Promise<void> {
    await this.save();
    // A store that is not open has taken no write, and may not exist. So there is no value to wait for.
    if (!this.#isOpen) return;
    await Promise.all([this.#value, ...this.#liveQueries.all()].map(refreshed));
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

  /** Opens the store for an awaited call. Only the root's first sync can show that an admin has created it meanwhile. */
  async #openSynced(): Promise<StoreHandle<JsonClient>> {
    await this.#host.store.firstSync();
    return await this.open();
  }

  /** This is the only awaited read of the value, so it waits as a query does. Subscribers do not wait. */
  async #ready(live: Live<unknown>): Promise<unknown> {
    if (!this.#isSynced) {
      await this.#host.store.firstSync();
      // The value reports a store that fails to open, and shows a missing one as empty.
      const synced = this.open().then(
        (handle) => handle.firstSync(),
        () => undefined,
      );
      await Promise.all([live.ready(), synced]);
      await refreshed(this.#value);
      this.#isSynced = true;
    }
    return await live.ready();
  }

  async #client(): Promise<Client> {
    return jsonClient<object, unknown, JsonQueries>(this.#type, (await this.open()).client);
  }

  async #submit(op: object): Promise<string> {
    // The caller may change `op` while the store opens.
    const request = this.#type.json.encode(op);
    const noteSaved = this.#host.noteUnsaved();
    const write = this.#openSynced()
      .then(({ client }): Promise<{ id?: string }> => client.submit(request))
      .finally(noteSaved);

    this.#writes.add(write);
    const { id } = await write.finally(() => this.#writes.delete(write));
    // `submit` promises that the live values show the write.
    await this.flush();
    // Only an ordered type has it.
    return id!;
  }

  async #upgrade(options: { acceptChanges?: boolean }): Promise<void> {
    // Earlier calls of `submit` keep the version in which they were made.
    await this.save();
    await (await this.#openSynced()).upgrade({ ...options, signal: this.#host.closed });
  }

  async #query(name: string, given: unknown): Promise<unknown> {
    const args: unknown = JSON.parse(this.#type.json.encodeArgs(name, given).args);
    await this.save();
    try {
      await this.#openSynced();
      return await (await this.#client()).query(name, args, { signal: this.#host.closed });
    } catch (error) {
      if (isMissing(error)) return this.#type.json.emptyResult(name, args);
      throw error;
    }
  }

  #live(name: string, given: unknown): Live<unknown> {
    const { json } = this.#type;
    const text = json.encodeArgs(name, given).args;
    return this.#liveQueries.live(`${name} ${text}`, () => {
      const args: unknown = JSON.parse(text);
      const empty = (): unknown => json.emptyResult(name, args);
      const stream = this.#streamOf((client, signal) => client.watchQuery(name, args, { signal }), empty);
      try {
        return { empty: empty(), stream };
      } catch {
        // A query may need an entry that only the real state has. If that lacks it too, the stream reports the error.
        return { empty: null, stream };
      }
    });
  }

  /** Returns a stream that yields a value of the store, now and after each change. */
  #streamOf(
    watch: (client: Client, signal: AbortSignal) => AsyncIterable<unknown>,
    empty: () => unknown,
  ): (signal: AbortSignal) => AsyncIterable<unknown> {
    const client = (): Promise<Client> => this.#client();
    let last: { readonly text: string; readonly value: unknown } | undefined;
    // The same JSON gives the same object again, so that the app sees no change.
    const stable = (value: unknown): unknown => {
      const text = JSON.stringify(value);
      if (text !== last?.text) last = { text, value };
      return last.value;
    };
    return async function* (signal) {
      try {
        for await (const value of watch(await client(), signal)) yield stable(value);
      } catch (error) {
        // A store that no admin has created counts as empty, so that the app does not wait for it. The error is still
        // thrown, so that `Watched` retries and finds the store once it exists. `unavailable` counts as temporary, so the
        // app does not see it.
        if (isMissing(error)) yield stable(empty());
        throw error;
      }
    };
  }
}

function isMissing(error: unknown): boolean {
  return LatticeError.from(error).details["child"] === "missing";
}

/** Resolves when the value shows all that the node has. */
async function refreshed(value: Watched<unknown>): Promise<void> {
  // The stream reports a write a little late. This restarts it, and `isCurrent` is false until its first value.
  value.refresh();
  // A value that is not ready shows nothing outdated, and never gets ready if nobody watches it. One with an error
  // may never become current.
  const isDone = (): boolean => value.isCurrent || !value.read().isReady || value.read().error !== undefined;
  if (isDone()) return;

  await new Promise<void>((resolve) => {
    const stopWatching = value.watch(() => {
      if (!isDone()) return;
      stopWatching();
      resolve();
    });
  });
}
