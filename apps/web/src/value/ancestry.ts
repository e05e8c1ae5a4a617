/** Finds earlier versions of a key by what each write replaced. A history lists a write before those that it replaced. */
import { toHex } from "@lattice/model/internal/bytes";
import type { StoreMethods } from "../data/store-methods.ts";
import type { Head, HistoryReply } from "./kv-messages.ts";

const PAGE_WRITES = 20;
/** Bounds a search, because each write comes with its value. */
const PAGE_COUNT_MAX = 25;

type Writes = AsyncIterable<Head> | Iterable<Head>;

export async function* readHistory(
  methods: Pick<StoreMethods, "call">,
  key: Uint8Array,
  options: { readonly signal?: AbortSignal } = {},
): AsyncIterable<Head> {
  let cursor: Uint8Array = new Uint8Array(0);
  for (let count = 0; count < PAGE_COUNT_MAX; count++) {
    const request: object = { key, limit: PAGE_WRITES, cursor, supersedes: true };
    const { writes, next } = await methods.call<HistoryReply>("History", request, options);
    yield* writes;
    if (next.length === 0) return;
    cursor = next;
  }
}

/**
 * Returns the version that readers saw before a write: the latest replaced one with a value, or else a deletion.
 * Returns "none" if the write created the key, and undefined if the history does not say.
 */
export async function versionBefore(history: Writes, hash: string): Promise<Head | "none" | undefined> {
  const wanted = new Set([hash]);
  let deletion: Head | undefined;
  for await (const write of history) {
    const name = toHex(write.hash);
    if (!wanted.delete(name)) continue;
    if (name === hash || write.cut) for (const older of write.supersedes ?? []) wanted.add(toHex(older));
    else if (write.value !== undefined) return write;
    else deletion ??= write;
    if (wanted.size === 0) return deletion ?? "none";
  }
  return undefined;
}

/** Returns the latest version from which all these writes descend, if the history has one. */
export async function commonVersion(history: Writes, hashes: readonly string[]): Promise<Head | undefined> {
  const descendants = new Map(hashes.map((hash) => [hash, new Set([hash])]));
  for await (const write of history) {
    const reached = descendants.get(toHex(write.hash));
    if (reached === undefined) continue;
    if (reached.size === hashes.length) return write;
    for (const older of (write.supersedes ?? []).map(toHex))
      descendants.set(older, new Set([...reached, ...(descendants.get(older) ?? [])]));
  }
  return undefined;
}
