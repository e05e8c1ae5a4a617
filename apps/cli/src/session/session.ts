/**
 * A session of the command line on one node: the connection, the selected store and the background streams.
 */
import type { LatticeClient } from "@lattice/rpc";
import { LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { AskOptions } from "../terminal/ask-user.ts";
import type { Console } from "../terminal/console.ts";
import type { Reflection } from "../node-access.ts";
import type { BytesForm } from "../print/value.ts";
import type { StateFiles } from "./state-files.ts";
import { isInUse } from "./store-family.ts";
import { storeHex, storeKey } from "./store-key.ts";
import {
  deniedMethods,
  describeMethods,
  type MethodsByPermission,
  type StoreMethod,
} from "./store-methods.ts";
import { Subscriptions } from "./subscriptions.ts";
import type { Environment, World } from "../world.ts";

export const NO_STORE_TEXT = 'there is no store yet; run "team create NAME" or "team join INVITE"';

export interface SessionOptions {
  readonly mode: "repl" | "script" | "one-shot";
  /** Whether the node runs in this process, and so ends with it. */
  readonly isEmbedded?: boolean;
  readonly console: Console;
  readonly json: boolean;
  readonly verbose: boolean;
  readonly bytes: BytesForm;
  readonly raw: boolean;
  readonly stale: boolean;
  /** Standard input and output, for data of any size. Undefined at the prompt and in scripts. */
  readonly streams?: Pick<World, "input" | "output" | "errors" | "outliveReader">;
  /** Undefined without a terminal. Commands use `Context.ask`, which the progress line does not erase. */
  readonly ask?: (prompts: readonly string[], options: AskOptions) => Promise<readonly string[]>;
  readonly dataDirectory: string;
  /** The words before a command in the user's shell: `lattice` and its flags. Empty at the prompt. */
  readonly typedBefore: readonly string[];
  readonly env: Environment;
  /** Aborts when the reader of the output is gone. */
  readonly unread: AbortSignal;
  /** The value of `--store` or LATTICE_STORE. */
  readonly store: string | undefined;
  readonly keepHeapSmall?: World["keepHeapSmall"] | undefined;
  readonly files: StateFiles;
  readonly connect: () => Promise<LatticeClient>;
  readonly reflect: (descriptors: Uint8Array) => Promise<Reflection>;
}

export class Session {
  readonly options: SessionOptions;
  readonly subscriptions = new Subscriptions();
  #client: Promise<LatticeClient> | undefined;
  #current: daemon.Store | undefined;
  #hasLookedUpStore = false;
  #isGuess = false;
  #hasQuit = false;
  // A store type has the same methods in all stores of a node.
  readonly #methodsByType = new Map<string, ReadonlyMap<string, StoreMethod>>();

  constructor(options: SessionOptions) {
    this.options = options;
  }

  get current(): daemon.Store | undefined {
    return this.#current;
  }

  /** Whether the selected store is the default only because the other root stores are not in use. */
  get isGuess(): boolean {
    return this.#isGuess;
  }

  get hasQuit(): boolean {
    return this.#hasQuit;
  }

  quit(): void {
    this.#hasQuit = true;
  }

  /** Connects with the first call. After a failure, the next call tries again. */
  async client(): Promise<LatticeClient> {
    this.#client ??= this.options.connect();
    try {
      return await this.#client;
    } catch (error) {
      this.#client = undefined;
      throw error;
    }
  }

  select(store: daemon.Store | undefined): void {
    this.#current = store;
    this.#isGuess = false;
    this.#hasLookedUpStore = true;
  }

  /** Returns the selected store. At first, selects the default store, if there is one. */
  async seekStore(signal: AbortSignal): Promise<daemon.Store | undefined> {
    if (!this.#hasLookedUpStore) {
      const found = await this.#firstStore(signal);
      this.#hasLookedUpStore = true;
      this.#current ??= found;
    }
    return this.#current;
  }

  async requireStore(signal: AbortSignal): Promise<daemon.Store> {
    const store = await this.seekStore(signal);
    if (store !== undefined) return store;
    const { stores } = await (await this.client()).store.list({}, { signal });
    throw new LatticeError(
      "failed-precondition",
      this.#noStoreText(stores.filter(({ ofAccount }) => ofAccount !== true)),
    );
  }

  /** The methods of the selected store, if an earlier command has loaded them. */
  get knownMethods(): ReadonlyMap<string, StoreMethod> | undefined {
    return this.#current && this.#methodsByType.get(this.#current.type);
  }

  async methodsOf(store: daemon.Store, signal: AbortSignal): Promise<ReadonlyMap<string, StoreMethod>> {
    const known = this.#methodsByType.get(store.type);
    if (known !== undefined) return known;
    const { reflect } = this.options;
    const methods = await describeMethods(await this.client(), storeKey(store), { reflect, signal });
    this.#methodsByType.set(store.type, methods);
    return methods;
  }

  /** Splits the methods of a store by whether this node's present role allows them. */
  async methodsByPermission(store: daemon.Store, signal: AbortSignal): Promise<MethodsByPermission> {
    const all = [...(await this.methodsOf(store, signal)).values()];
    const denied = await deniedMethods(await this.client(), storeKey(store), signal);
    return {
      allowed: all.filter(({ rpc }) => !denied.has(rpc)),
      denied: all.filter(({ rpc }) => denied.has(rpc)),
    };
  }

  /** Stops the streams and closes the connection, but not the node. */
  async close(): Promise<void> {
    await this.subscriptions.stopAll();
    // A connection that failed has nothing to close, and the command that needed it has reported why.
    const client = await this.#client?.catch(() => undefined);
    await client?.close();
  }

  async #firstStore(signal: AbortSignal): Promise<daemon.Store | undefined> {
    const { store: query, mode, files } = this.options;
    const client = await this.client();
    if (query !== undefined) return client.store.resolve({ store: query }, { signal });
    // Only the prompt shows the selected store, so only there the last one is selected again.
    const last = mode === "repl" ? files.readLastStore() : undefined;
    const { stores } = await client.store.list({ rootsOnly: last === undefined }, { signal });
    const roots = stores.filter((store) => store.parentId.length === 0 && store.ofAccount !== true);
    const remembered = stores.find((store) => storeHex(store) === last && isInUse(store));
    if (remembered !== undefined || roots.length === 1) return remembered ?? roots[0];
    const inUse = roots.filter(isInUse);
    this.#isGuess = inUse.length === 1;
    return this.#isGuess ? inUse[0] : undefined;
  }

  #noStoreText(stores: readonly daemon.Store[]): string {
    if (stores.length === 0) return NO_STORE_TEXT;
    if (this.options.mode === "one-shot") {
      if (stores.every(({ parentId, encrypted }) => parentId.length > 0 || encrypted))
        return "there are several teams; choose one with --team (see: team list)";
      return "there are several stores; choose one with --store or LATTICE_STORE (see: store list)";
    }
    return "no store is selected; choose one with: store use STORE (see: store list)";
  }
}
