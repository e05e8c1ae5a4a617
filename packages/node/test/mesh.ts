/** Several nodes in one process, with real stores on disk and a network in memory. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadIdentity, loadIdentitySeed, type Store, type StorePlace } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { LatticeError, systemClock, systemRandom, utf8, type Clock, type Signer } from "@lattice/model";
import { MemoryNetwork } from "@lattice/testkit/internal";
import { openLmdbStorage, type Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { INVENTORY_TABLES, Node, placesIn, type NodeOptions } from "../src/index.ts";

export class Mesh implements AsyncDisposable {
  readonly #directory = mkdtempSync(join(tmpdir(), "lattice-mesh-"));
  readonly network = new MemoryNetwork();
  readonly #nodes = new Set<Node>();
  readonly #clock: Clock;

  constructor(options: { clock?: Clock } = {}) {
    this.#clock = options.clock ?? systemClock;
  }

  /** Returns the identity of the node with this name. */
  signer(name: string): Signer {
    return loadIdentity(join(this.#directory, name, "identity.key"));
  }

  /** Returns the directory of the node with this name. */
  directoryOf(name: string): string {
    return join(this.#directory, name);
  }

  /** Starts or restarts the node with this name, optionally with its own clock. */
  async node(
    name: string,
    options: Pick<NodeOptions, "log" | "lastFeature" | "openFiles"> & {
      clock?: Clock;
      types?: readonly StoreType[];
      opensChildrenLater?: boolean;
      /** Wraps each storage of the node. */
      watch?: (storage: Storage) => Storage;
    } = {},
  ): Promise<Node> {
    const directory = join(this.#directory, name);
    const signer = this.signer(name);
    const path = join(directory, "meta.db");
    const watch = options.watch ?? ((storage) => storage);
    const placeOf = placesIn(directory, systemRandom);
    const node = await Node.start({
      placeOf: (id) => watchedPlace(placeOf(id), watch),
      inventory: watch(openLmdbStorage({ path, tables: [...INVENTORY_TABLES], durability: "journal" })),
      signer,
      seed: loadIdentitySeed(join(directory, "identity.key")),
      transport: this.network.transport(signer.publicKey),
      types: options.types ?? [kvstore],
      clock: options.clock ?? this.#clock,
      random: systemRandom,
      opensChildrenLater: options.opensChildrenLater,
      log: options.log,
      lastFeature: options.lastFeature,
      openFiles: options.openFiles,
    });
    this.#nodes.add(node);
    return node;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of this.#nodes) await node.close();
    rmSync(this.#directory, { recursive: true });
  }
}

function watchedPlace(place: StorePlace, watch: (storage: Storage) => Storage): StorePlace {
  return new Proxy(place, {
    get: (target, name: keyof StorePlace) => {
      if (name === "openLog") return () => watch(target.openLog());
      if (name === "openState")
        return (...given: Parameters<StorePlace["openState"]>) => watch(target.openState(...given));
      const value = target[name];
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

export async function createRoot(node: Node, name = "notes"): Promise<Store> {
  return (await node.createStore({ name, type: "", parent: undefined })).store!;
}

/** Lets `guest` join a store of `host`. Resolves after the first sync. */
export async function join2(host: Node, store: Store, guest: Node, role = Role.WRITER): Promise<Store> {
  const { token } = await host.invite(store, { role, expiresInMs: 0 });
  return redeem(guest, token);
}

export async function redeem(guest: Node, token: string): Promise<Store> {
  let last: Store | undefined;
  for await (const step of guest.join(token)) last = step.entry?.store ?? last;
  return last!;
}

export function put(store: Store, key: string, value: string): Promise<unknown> {
  return store.call("put", { key: utf8(key), value: utf8(value) });
}

export async function get(store: Store, key: string): Promise<string | undefined> {
  const { value } = (await store.call("get", { key: utf8(key) })) as { value?: Uint8Array };
  return value && new TextDecoder().decode(value);
}

/** Resolves when `condition` is true. Checks it whenever a store has made something durable. */
export async function until(
  stores: readonly Store[],
  condition: () => boolean | Promise<boolean>,
): Promise<void> {
  for (;;) {
    let wake = () => {};
    const changed = new Promise<void>((resolve) => (wake = resolve));
    const stop = stores.map((store) => store.listen({ witnessed: () => wake() }));
    try {
      if (await condition()) return;
      await changed;
    } finally {
      for (const end of stop) end();
    }
  }
}

/** Resolves when `condition` is true. Checks it after each turn. */
export async function eventually(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

/** Runs everything that is ready, and what follows from it in memory. */
export async function turns(count = 30): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise((resolve) => setImmediate(resolve));
}

export async function codeOf(work: Promise<unknown>): Promise<string> {
  try {
    await work;
  } catch (error) {
    return LatticeError.from(error).code;
  }
  return "none";
}
