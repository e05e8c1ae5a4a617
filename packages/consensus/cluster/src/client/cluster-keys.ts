/** Searches and reads the keys of a cluster for a node's page. etcd has no search, so the node reads ranges in batches. */
import { GrpcCode, EtcdError, type mvccpb } from "@lattice/etcd-proto";
import { compareBytes, concatBytes, LatticeError, Needle, prefixEnd } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { CallFailure } from "./call-failure.ts";
import {
  FOUND_COUNT_MAX,
  SEARCH_BATCH_BYTES,
  SEARCH_BATCH_COUNT_MAX,
  SEARCH_BATCH_COUNT_MIN,
  SEARCH_BATCHES_MAX,
} from "./limits.ts";
import type { PolledMember } from "./polled-member.ts";

const SLASH = 0x2f;
/** The least key. As the end of a range, it means that there is no end. */
const ZERO = Uint8Array.of(0);

export async function getKey(
  member: PolledMember,
  key: Uint8Array,
  signal?: AbortSignal,
): Promise<daemon.ClusterKey> {
  if (key.length === 0) throw new LatticeError("invalid-argument", "the key is empty");
  const [pair] = (await member.range({ key }, signal)).kvs;
  if (pair === undefined) throw new LatticeError("not-found", "the cluster has no such key");
  const found = { ...describe(pair, new Needle("")), value: pair.value };
  await addLeases(member, [found], signal);
  return found;
}

export async function searchKeys(
  member: PolledMember,
  request: daemon.SearchClusterRequest,
  signal?: AbortSignal,
): Promise<daemon.SearchClusterReply> {
  const reply = await new KeySearch(member, request, signal).run();
  await addLeases(member, reply.found, signal);
  return reply;
}

class KeySearch {
  readonly #member: PolledMember;
  readonly #request: daemon.SearchClusterRequest;
  readonly #signal: AbortSignal | undefined;
  readonly #needle: Needle;
  readonly #end: Uint8Array | undefined;
  readonly #found: daemon.ClusterKey[] = [];
  #batchCount: number = SEARCH_BATCH_COUNT_MIN;

  constructor(member: PolledMember, request: daemon.SearchClusterRequest, signal: AbortSignal | undefined) {
    this.#member = member;
    this.#request = request;
    this.#signal = signal;
    this.#needle = new Needle(request.text);
    this.#end = prefixEnd(new Uint8Array(request.prefix));
  }

  /** A cursor is the first key to read. */
  async run(): Promise<daemon.SearchClusterReply> {
    const { prefix, cursor } = this.#request;
    let from: Uint8Array | undefined = [ZERO, prefix, cursor].toSorted(compareBytes).at(-1);
    for (let count = 0; from !== undefined && count < SEARCH_BATCHES_MAX && !this.#isFull; count++)
      from =
        this.#end !== undefined && compareBytes(from, this.#end) >= 0 ? undefined : await this.#step(from);
    return { found: this.#found, next: from ?? new Uint8Array() };
  }

  get #isFull(): boolean {
    return this.#found.length >= Math.min(this.#request.limit || FOUND_COUNT_MAX, FOUND_COUNT_MAX);
  }

  /** Returns where to continue, unless it has reached the end. */
  async #step(from: Uint8Array): Promise<Uint8Array | undefined> {
    const { kvs, more } = await this.#batch(from);
    let folder: daemon.ClusterKey | undefined;
    for (const pair of kvs) {
      if (folder !== undefined && compareBytes(pair.key, prefixEnd(folder.key)!) >= 0) folder = undefined;
      if (!this.#matches(pair)) continue;
      if (folder !== undefined) folder.keyCount! += 1n;
      else if (this.#isFull) return pair.key;
      else folder = this.#add(pair);
    }
    if (!more) return undefined;
    return folder === undefined ? concatBytes(kvs.at(-1)!.key, ZERO) : await this.#skip(folder);
  }

  async #batch(key: Uint8Array): Promise<{ kvs: readonly mvccpb.KeyValue[]; more: boolean }> {
    try {
      const range = { key, rangeEnd: this.#end ?? ZERO, limit: BigInt(this.#batchCount) };
      const batch = await this.#member.range(range, this.#signal);
      const bytes = batch.kvs.reduce((sum, pair) => sum + pair.key.length + pair.value.length, 1);
      const fitting = Math.ceil((this.#batchCount * SEARCH_BATCH_BYTES) / bytes);
      this.#batchCount = Math.min(fitting, 4 * this.#batchCount, SEARCH_BATCH_COUNT_MAX);
      return batch;
    } catch (error) {
      if (this.#batchCount === 1 || !isTooLarge(error)) throw error;
      this.#batchCount = 1;
      return await this.#batch(key);
    }
  }

  #matches({ key, value }: mvccpb.KeyValue): boolean {
    const needle = this.#needle;
    return (
      (needle.mayBeIn(key, 0) && needle.isInKey(key)) || (needle.mayBeIn(value, 0) && needle.isInValue(value))
    );
  }

  /** Returns the result if it is a folder. */
  #add(pair: mvccpb.KeyValue): daemon.ClusterKey | undefined {
    const { folders, prefix } = this.#request;
    const slash = folders ? pair.key.indexOf(SLASH, prefix.length) : -1;
    const key = new Uint8Array(pair.key.subarray(0, slash + 1));
    const folder = slash < 0 ? undefined : daemon.ClusterKey.create({ key, keyCount: 1n });
    this.#found.push(folder ?? describe(pair, this.#needle));
    return folder;
  }

  /** For a folder that may continue beyond its batch. The cluster can count all keys, but not those that match. */
  async #skip(folder: daemon.ClusterKey): Promise<Uint8Array> {
    const rangeEnd = prefixEnd(folder.key)!;
    if (this.#request.text !== "") folder.hasMoreKeys = true;
    else
      folder.keyCount = (
        await this.#member.range({ key: folder.key, rangeEnd, countOnly: true }, this.#signal)
      ).count;
    // Most of a large batch would be skipped again if the next folder is large too.
    this.#batchCount = Math.min(this.#batchCount, FOUND_COUNT_MAX);
    return rangeEnd;
  }
}

function describe({ value, ...pair }: mvccpb.KeyValue, needle: Needle): daemon.ClusterKey {
  const excerpt = needle.excerptOf(value);
  const size = BigInt(value.length);
  return daemon.ClusterKey.create({ ...pair, size, excerpt: excerpt ?? "", binary: excerpt === undefined });
}

async function addLeases(
  member: PolledMember,
  keys: readonly daemon.ClusterKey[],
  signal?: AbortSignal,
): Promise<void> {
  const byLease = Map.groupBy(keys, ({ lease }) => lease);
  byLease.delete(0n);
  await Promise.all(
    Array.from(byLease, async ([lease, own]) => {
      const seconds = await member.leaseSeconds(lease, signal);
      if (seconds !== undefined) for (const key of own) key.leaseSeconds = seconds;
    }),
  );
  signal?.throwIfAborted();
}

function isTooLarge(error: unknown): boolean {
  return (
    error instanceof CallFailure &&
    error.error instanceof EtcdError &&
    error.error.code === GrpcCode.RESOURCE_EXHAUSTED
  );
}
