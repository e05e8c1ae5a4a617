/** The files of one store on several nodes: real directories, a network in memory, and a state that the test sets. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { CHUNK_BYTES, equalBytes, sha256, toHex, utf8, type FileRef, type PubKey } from "@lattice/model";
import { type Transport } from "@lattice/net";
import { FakeClock, FakeRandom, MemoryNetwork } from "@lattice/testkit";
import { onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import type { BlobStorage } from "../src/disk/blob-storage.ts";
import { keyOf } from "../src/disk/chunk-list.ts";
import { DirectoryStorage } from "../src/disk/directory-storage.ts";
import { FILES_PROTOCOL, type FileRequest } from "../src/wire/protocol.ts";
import { serveChannel, type Served } from "../src/wire/serve-channel.ts";
import { StoreFiles } from "../src/store-files.ts";
import type { FetchMode, Reference, StoreHost } from "../src/store-host.ts";

export const NEVER = new AbortController().signal;
/** After this many turns of the event loop, all work in memory waits for something. */
const REST_TURNS = 10;

export class Team {
  readonly clock = new FakeClock();
  readonly random = new FakeRandom(1);
  readonly network = new MemoryNetwork();
  readonly holders: Holder[] = [];
  references: ReadonlyMap<string, Reference> = new Map();
  isSettled = true;
  readonly diskCalls: Promise<unknown>[] = [];

  async add(name: string): Promise<Holder> {
    const holder = new Holder(this, name);
    this.holders.push(holder);
    await holder.start();
    return holder;
  }

  refer(...files: FileRef[]): void {
    this.references = new Map(files.map((file) => [keyOf(file), { file, names: [] }]));
    for (const { files: each } of this.holders) each.noteWrite();
  }

  /** Lets time pass in small steps until the work has ended. The disks take no time, however slow they are. */
  async during<T>(work: Promise<T>, stepMs: number): Promise<T> {
    let isOver = false;
    void Promise.allSettled([work]).then(() => (isOver = true));
    while (await this.#rest(() => isOver)) this.clock.advance(stepMs);
    return await work;
  }

  /** Returns whether the work waits for nothing but the clock. */
  async #rest(isOver: () => boolean): Promise<boolean> {
    do {
      await Promise.allSettled(this.diskCalls.splice(0));
      for (let count = 0; count < REST_TURNS; count++) await nextTurn();
    } while (this.diskCalls.length > 0 && !isOver());
    return !isOver();
  }
}

export class Holder {
  readonly key: PubKey;
  readonly directory = join(temporaryDirectory(), "files");
  readonly requests: FileRequest[] = [];
  /** The errors of tasks that nobody waits for. */
  readonly errors: unknown[] = [];
  files!: StoreFiles;
  isMember = true;
  isWithdrawn = false;
  fetchMode: FetchMode = "on-demand";
  /** Default: that of the real disk. */
  roomBytes: number | undefined;
  /** Changes what the disk returns for a blob. */
  misread: (name: string, bytes: Uint8Array) => Uint8Array | undefined = (_, bytes) => bytes;
  /** Can delay a read. */
  beforeRead: ((name: string) => Promise<void>) | undefined;
  /** The number of wrong reads that the storage was told of. */
  misreadCount = 0;
  /** False for a storage like that of a page, which leaves a damaged blob in its place. */
  setsAside = true;
  /** Replaces the honest answers. */
  answer: Served["answer"] = (peer, request) => this.files.responder.answer(peer, request);
  readonly #team: Team;
  readonly #transport: Transport;

  constructor(team: Team, name: string) {
    this.#team = team;
    this.key = sha256(utf8(name)) as Uint8Array as PubKey;
    this.#transport = team.network.transport(this.key);
    const answer: Served["answer"] = (peer, request) => {
      this.requests.push(request);
      return this.answer(peer, request);
    };
    const options = { clock: team.clock, find: () => Promise.resolve({ answer }) };
    this.#transport.handle(FILES_PROTOCOL, (channel) => void serveChannel(channel, options));
    onTestFinished(() => this.files.close());
  }

  async start(changes: Partial<StoreHost> = {}): Promise<void> {
    await this.files?.close();
    const storage = new DirectoryStorage(this.directory);
    const real = storage.roomBytes.bind(storage);
    storage.roomBytes = async () =>
      this.roomBytes === undefined ? await real() : this.roomBytes - this.#usedBytes();
    this.files = await StoreFiles.open({ ...this.#host(), ...changes }, this.#watched(storage));
  }

  #watched(storage: DirectoryStorage): BlobStorage {
    const note = <T>(call: Promise<T>): Promise<T> => {
      this.#team.diskCalls.push(call);
      return call;
    };
    return {
      open: () => note(storage.open()),
      read: async (name) => {
        if (this.beforeRead !== undefined) await this.beforeRead(name);
        return await note(storage.read(name).then((bytes) => bytes && this.misread(name, bytes)));
      },
      noteMisread: () => void (this.misreadCount += 1),
      ...(this.setsAside && {
        setAside: (name) => note(storage.setAside(name)),
        namesSetAside: () => storage.namesSetAside(),
      }),
      has: (name) => note(storage.has(name)),
      findMissing: (names) => note(storage.findMissing(names)),
      write: (...given) => note(storage.write(...given)),
      remove: (name) => note(storage.remove(name)),
      flush: () => note(storage.flush()),
      roomBytes: () => note(storage.roomBytes()),
      readNotes: () => note(storage.readNotes()),
      writeNotes: (text) => note(storage.writeNotes(text)),
    };
  }

  async put(content: Uint8Array): Promise<FileRef> {
    const hashes = [];
    for (let at = 0; at < content.length; at += CHUNK_BYTES)
      hashes.push(await this.files.addBlob(content.subarray(at, at + CHUNK_BYTES)));
    return await this.files.addFile(BigInt(content.length), hashes);
  }

  /** Returns the hash of what it has read. */
  async read(file: FileRef, range: { start?: number; end?: number } = {}): Promise<string> {
    const parts: Uint8Array[] = [];
    for await (const part of this.files.fetcher.read(file, { ...range, signal: NEVER })) parts.push(part);
    return nameOf(Buffer.concat(parts));
  }

  blobNames(): string[] {
    return existsSync(this.directory) ? readdirSync(this.directory) : [];
  }

  #usedBytes(): number {
    const sizeOf = (name: string) =>
      statSync(join(this.directory, name), { throwIfNoEntry: false })?.size ?? 0;
    return this.blobNames().reduce((sum, name) => sum + sizeOf(name), 0);
  }

  #host(): StoreHost {
    const team = this.#team;
    const members = (): PubKey[] =>
      team.holders.filter((each) => each !== this && each.isMember).map(({ key }) => key);
    return {
      genesisHash: sha256(utf8("store")),
      clock: team.clock,
      random: team.random,
      logged: () => (error) => void this.errors.push(error),
      references: () => team.references,
      isSettled: () => team.isSettled,
      isWithdrawn: () => this.isWithdrawn,
      fetchMode: () => this.fetchMode,
      fetchAlways: async () => void (this.fetchMode = "always"),
      storeHolders: members,
      possibleHolders: members,
      members,
      connected: members,
      mayRead: (peer) => members().some((key) => equalBytes(key, peer)),
      connect: () => Promise.resolve(),
      dial: (peer, signal) => this.#transport.open(peer, FILES_PROTOCOL, { signal }),
    };
  }
}

export function nameOf(bytes: Uint8Array): string {
  return toHex(sha256(bytes));
}
