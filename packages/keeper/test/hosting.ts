/** Keepers and members in one process, with real stores on disk and a network in memory. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeFiles } from "@lattice/files";
import { DirectoryStorage } from "@lattice/files/directory";
import { loadIdentity, loadIdentitySeed, type Store } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import {
  CHUNK_BYTES,
  concatBytes,
  formatStoreId,
  systemClock,
  systemRandom,
  utf8,
  type Clock,
  type FileRef,
} from "@lattice/model";
import { continueChannel, type Channel, type Transport } from "@lattice/net";
import { INVENTORY_TABLES, Node, placesIn } from "@lattice/node";
import { openLmdbStorage } from "@lattice/storage";
import { Role } from "@lattice/systemstore";
import { MemoryNetwork } from "@lattice/testkit/internal";
import { Keeper, KeeperDirectory, makeToken, type Grant, type KeeperOptions } from "../src/index.ts";

export const DAY_MS = 86_400_000;
export const TICK_MS = 15_000;
export const IDLE_MS = 61_000;

export class Hosting implements AsyncDisposable {
  readonly #directory = mkdtempSync(join(tmpdir(), "lattice-keeper-"));
  readonly #running = new Set<AsyncDisposable>();
  readonly network = new MemoryNetwork();
  /** All that keepers have received, and all that they have logged. */
  readonly overheard: Uint8Array[] = [];
  readonly warnings: string[] = [];
  /** Moves the clocks of all. Timers are not affected. */
  aheadMs = 0;
  readonly clock: Clock = { ...systemClock, now: () => systemClock.now() + this.aheadMs };

  readonly #timers = new Set<{ ms: number; fire(): void }>();
  readonly #keeperClock: Clock = {
    ...this.clock,
    after: (ms, callback) => {
      const fire = (): void => {
        stop();
        callback();
      };
      const timer = { ms, fire };
      const cancel = systemClock.after(ms, timer.fire);
      const stop = (): void => void (cancel(), this.#timers.delete(timer));
      this.#timers.add(timer);
      return stop;
    },
  };

  /** Fires the keepers' timers of this length early, until the condition is true. */
  hurry(ms: number, condition: () => unknown): Promise<void> {
    return eventually(async () => {
      if (await condition()) return true;
      for (const timer of [...this.#timers]) if (timer.ms === ms) timer.fire();
      return false;
    });
  }

  /** Other timers have the length of a tick too, so this must be called while no file is in transit. */
  tick(): void {
    for (const timer of [...this.#timers]) if (timer.ms === TICK_MS) timer.fire();
  }

  directoryOf(name: string): string {
    return join(this.#directory, name);
  }

  keeper(name = "keeper", options: Partial<KeeperOptions> & { backupDirectory?: string } = {}): Keeper {
    const directory = this.directoryOf(name);
    const signer = loadIdentity(join(this.#directory, "keys", name));
    const keeper = new Keeper({
      disk: new KeeperDirectory({
        directory,
        backupDirectory: options.backupDirectory,
        random: systemRandom,
      }),
      transport: this.#tapped(this.network.transport(signer.publicKey)),
      idleMs: IDLE_MS,
      signer,
      tokenKey: loadIdentity(join(this.#directory, "keys", `${name}-tokens`)).publicKey,
      clock: this.#keeperClock,
      random: systemRandom,
      log: (...line) => {
        this.overheard.push(utf8(JSON.stringify(line)));
        if (line[0] === "warn") this.warnings.push(JSON.stringify(line));
      },
      ...options,
    });
    this.#running.add(keeper);
    return keeper;
  }

  token(
    changes: Partial<Grant> = {},
    { keeper = "keeper", signedBy = keeper }: { keeper?: string; signedBy?: string } = {},
  ): string {
    const issuedMs = Math.floor(this.clock.now());
    const grant = {
      account: "a",
      quotaBytes: 1 << 30,
      teamCountMax: 10,
      issuedMs,
      expiresMs: issuedMs + DAY_MS,
      ...changes,
    };
    const identity = loadIdentity(join(this.#directory, "keys", keeper)).publicKey;
    return makeToken(
      { identity, addresses: [] },
      { grant, tokenKey: loadIdentity(join(this.#directory, "keys", `${signedBy}-tokens`)) },
    );
  }

  /** Starts or restarts a node. Its name in stores is `name`. */
  async node(name: string): Promise<Node> {
    const directory = this.directoryOf(name);
    const key = join(this.#directory, "keys", name);
    const signer = loadIdentity(key);
    mkdirSync(directory, { recursive: true });
    const node = await Node.start({
      placeOf: placesIn(directory, systemRandom),
      inventory: openLmdbStorage({
        path: join(directory, "meta.db"),
        tables: [...INVENTORY_TABLES],
        durability: "journal",
      }),
      signer,
      seed: loadIdentitySeed(key),
      transport: this.network.transport(signer.publicKey),
      types: [kvstore],
      clock: this.clock,
      random: systemRandom,
      log: (...line) => void (line[0] === "warn" && this.warnings.push(JSON.stringify(line))),
      openFiles: (host) =>
        new NodeFiles(
          host,
          (id) => new DirectoryStorage(join(directory, "stores", formatStoreId(id), "files")),
        ),
    });
    this.#running.add(node);
    await node.setName(name);
    return node;
  }

  /** The texts that occur in the directory of a keeper, in what keepers have received, or in their logs. */
  leaked(texts: readonly string[], name = "keeper"): string[] {
    const files = readdirSync(this.directoryOf(name), { recursive: true, withFileTypes: true }).filter(
      (each) => each.isFile(),
    );
    const all = [
      ...files.map((each) => readFileSync(join(each.parentPath, each.name))),
      Buffer.concat(this.overheard),
    ];
    return texts.filter((text) => all.some((bytes) => bytes.includes(text)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const each of this.#running) await each[Symbol.asyncDispose]();
    rmSync(this.#directory, { recursive: true });
  }

  #tapped(transport: Transport): Transport {
    const tap = (channel: Channel): Channel => {
      const frames = channel.frames[Symbol.asyncIterator]();
      const next = async () => {
        const frame = await frames.next();
        if (frame.done !== true) this.overheard.push(frame.value.slice());
        return frame;
      };
      return continueChannel(channel, { next });
    };
    return {
      self: transport.self,
      addresses: () => transport.addresses(),
      handle: (protocol, accept) => transport.handle(protocol, (channel) => accept(tap(channel))),
      open: async (...given) => tap(await transport.open(...given)),
      disconnect: (peer) => transport.disconnect(peer),
      close: () => transport.close(),
      [Symbol.asyncDispose]: () => transport.close(),
    };
  }
}

export async function createTeam(node: Node, token: string, name = "team"): Promise<Store> {
  const root = (await node.createStore({ name, type: "", parent: undefined, isEncrypted: true })).store!;
  await (await node.keepers()).add(root, { token });
  return root;
}

export async function createChild(
  node: Node,
  parent: Store,
  name: string,
  windowMs?: number,
): Promise<Store> {
  return (await node.createStore({ name, type: "", parent, windowMs })).store!;
}

export async function invite(node: Node, root: Store, role = Role.WRITER): Promise<string> {
  return (await node.invite(root, { role, expiresInMs: 0 })).token;
}

export async function redeem(guest: Node, token: string, phrase?: string): Promise<Store> {
  let last: Store | undefined;
  for await (const step of guest.join(token, { phrase })) last = step.entry?.store ?? last;
  return last!;
}

export function put(store: Store, key: string, value: string | Uint8Array): Promise<unknown> {
  return store.call("put", { key: utf8(key), value: typeof value === "string" ? utf8(value) : value });
}

export async function get(store: Store, key: string): Promise<string | undefined> {
  const { value } = (await store.call("get", { key: utf8(key) })) as { value?: Uint8Array };
  return value && new TextDecoder().decode(value);
}

export async function putFile(node: Node, store: Store, key: string, content: Uint8Array): Promise<FileRef> {
  const files = await node.filesToWrite(store);
  const hashes: Uint8Array[] = [];
  for (let at = 0; at < content.length; at += CHUNK_BYTES)
    hashes.push(await files.addChunk(content.subarray(at, at + CHUNK_BYTES)));
  const file = await files.addFile(BigInt(content.length), hashes);
  await store.call("put", { key: utf8(key), file });
  return file;
}

export async function getFile(node: Node, store: Store, key: string): Promise<Uint8Array> {
  const { file } = (await store.call("get", { key: utf8(key) })) as { file: FileRef };
  const parts: Uint8Array[] = [];
  for await (const part of (await node.files!.of(store)).fetcher.read(file, {
    signal: new AbortController().signal,
  }))
    parts.push(part);
  return concatBytes(...parts);
}

/** Resolves when `condition` is true. An error counts as false, because a store may not be there yet. */
export async function eventually(condition: () => unknown): Promise<void> {
  for (const endMs = Date.now() + 120_000; ; await new Promise((resolve) => setTimeout(resolve, 5))) {
    try {
      if (await condition()) return;
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
    if (Date.now() > endMs) throw new Error(`never true: ${String(condition)}`);
  }
}

/** Resolves when every keeper has confirmed all writes and files of a root and its children. */
export function kept(node: Node, root: Store): Promise<void> {
  return eventually(async () =>
    (await (await node.keepers()).status(root)).every(
      (each) => each.lackedWriteCount + each.lackedFileCount === 0,
    ),
  );
}
