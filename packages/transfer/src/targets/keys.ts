/**
 * The keys of a store, as rows with the one field `value`. A store type that cannot compare sends all its keys, refuses
 * a key only when it writes, and cannot notice that a key has changed during an import.
 */
import { LatticeError } from "@lattice/model/errors";
import { compareBytes, equalBytes, utf8 } from "@lattice/model/internal/bytes";
import { refusal } from "../refusal.ts";
import type { Row } from "../row.ts";
import { A_FILE, bytesOfText, textOfBytes, VALUE } from "../shapes/bytes-text.ts";
import { batchesOf, sendHalving, type Settle } from "./batches.ts";
import type { StoreCalls } from "./store-calls.ts";
import { NO_LOSSES, StoreTarget } from "./store-target.ts";
import { NO_REVIVALS, type Change, type Revivals } from "./target.ts";

/** A comparison has only this much of the stored value. */
const COMPARED_BYTES_MAX = 1024;
/** A comparison with a value that no key has gives the stored value and its version. These bytes are random. */
const NO_VALUE = Uint8Array.of(0xff, 0x9c, 0x41, 0xe7, 0x0b, 0xd2, 0x68, 0xa5, 0x3e, 0xf1, 0x87, 0x1a);

/** These are as in kvstore.proto. */
interface Pair {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}
type Entry = Pair & { readonly file?: unknown; readonly conflicted?: boolean };
type Page = { readonly entries: readonly Entry[] };
type Comparison = Partial<Entry> & { readonly same: boolean; readonly deleted?: boolean; version?: string };

export class Keys extends StoreTarget {
  readonly #prefix: Uint8Array;
  /** The versions of the keys that `rows` has not found. A deleted key has one of its own. */
  readonly #missingVersions = new Map<string, string | undefined>();

  /** `prefix` limits `rows()` without ids. */
  constructor(calls: StoreCalls, prefix: string) {
    super(calls);
    this.#prefix = utf8(prefix);
  }

  async *rows(ids?: readonly string[]): AsyncGenerator<readonly Row[]> {
    if (ids === undefined) return yield* this.#allRows();
    const wanted = new Set(ids);
    if (this.calls.offers("compare"))
      for (const some of batchesOf(wanted, ({ length }) => length)) yield await this.#rowsOf(some);
    else
      for await (const { entries } of this.calls.pages<Page>("list", {}))
        yield entries.map((entry) => rowOf(entry)).filter(({ id }) => wanted.has(id));
  }

  async *#allRows(): AsyncGenerator<readonly Row[]> {
    this.losses = NO_LOSSES;
    for await (const { entries } of this.calls.pages<Page>("list", { prefix: this.#prefix })) {
      const values = entries.filter(({ file }) => file === undefined);
      const conflictCount = values.filter(({ conflicted }) => conflicted).length;
      this.addLosses({ fileCount: entries.length - values.length, conflictCount });
      yield values.map((entry) => rowOf(entry));
    }
  }

  async #rowsOf(ids: readonly string[]): Promise<Row[]> {
    const found: (Entry & { version: string | undefined })[] = [];
    const ask = async (some: readonly string[]): Promise<void> => {
      const pairs = some.map((id) => ({ key: bytesOfText(id), value: NO_VALUE }));
      for (const [at, { same, value, file, version }] of (await this.#compare(pairs)).entries())
        if (same || value) found.push({ key: pairs[at]!.key, value: value ?? NO_VALUE, file, version });
        else this.#missingVersions.set(some[at]!, version);
    };
    // A key that the store refuses does not exist, and the check will report its line.
    await sendHalving(ids, ask, () => undefined);
    const cut = found.filter(({ value }) => value.length === COMPARED_BYTES_MAX).map(({ key }) => key);
    const whole = await this.#wholeValues(cut.toSorted(compareBytes));
    // A value is read after its version, so a write in between counts as one during the import.
    return found.map((each) => rowOf({ ...each, value: whole.get(each.key) ?? each.value }, each.version));
  }

  /** Takes sorted keys. A page grows while it has wanted keys, so neighbours share a call and distant keys cost little. */
  async #wholeValues(keys: readonly Uint8Array[]): Promise<ReadonlyMap<Uint8Array, Uint8Array>> {
    const values = new Map<Uint8Array, Uint8Array>();
    for (let at = 0, limit = 1; at < keys.length;) {
      const start = this.calls.offers("list", "from") ? { from: keys[at] } : { prefix: keys[at] };
      const { entries } = await this.calls.call<Page>("list", { ...start, limit });
      const before = at;
      for (const { key, value } of entries)
        for (; at < keys.length && compareBytes(keys[at]!, key) <= 0; at++)
          if (equalBytes(keys[at]!, key)) values.set(keys[at]!, value);
      at = Math.max(at, before + 1);
      limit = 2 * (at - before);
    }
    return values;
  }

  async checkBatch(changes: readonly Change[]): Promise<Revivals> {
    const pairs = changes.map(pairOf);
    if (!this.calls.offers("compare")) return NO_REVIVALS;
    const comparisons = await this.#compare(pairs);
    const revived = changes.filter((_, at) => comparisons[at]!.deleted).map(({ id }) => id);
    return { revivedCount: revived.length, revived, lostFields: [] };
  }

  /** The store refuses a whole batch if one of its keys has another version. It is then sent again without those keys. */
  async writeBatch(changes: readonly Change[], settle: Settle): Promise<void> {
    const writes = changes.map((change) => ({
      ...pairOf(change),
      ifVersion: change.before === undefined ? this.#missingVersions.get(change.id) : change.before.version,
    }));
    try {
      if (writes.length > 0) await this.calls.call("batch", { writes });
      for (const change of changes) settle(change, "done");
    } catch (error) {
      if (LatticeError.from(error).code !== "conflict" || !this.calls.offers("compare")) throw error;
      const now = await this.#compare(writes);
      const isCurrent = (at: number): boolean => !now[at]!.same && now[at]!.version === writes[at]!.ifVersion;
      const rest = changes.filter((_, at) => isCurrent(at));
      if (rest.length === changes.length) throw error;
      // A key that has got the file's value is no conflict.
      for (const [at, change] of changes.entries())
        if (!isCurrent(at)) settle(change, now[at]!.same ? "done" : "overtaken");
      await this.writeBatch(rest, settle);
    }
  }

  async #compare(pairs: readonly Pair[]): Promise<readonly Comparison[]> {
    const request = { pairs, skipHistory: true };
    return (await this.calls.call<{ comparisons: Comparison[] }>("compare", request)).comparisons;
  }
}

function rowOf({ key, value, file }: Entry, version?: string): Row {
  const fields = new Map([[VALUE, file === undefined ? textOfBytes(value) : A_FILE]]);
  return { id: textOfBytes(key), fields, version };
}

function pairOf({ id, set }: Change): Pair {
  const value = set.get(VALUE);
  if (typeof value !== "string") throw refusal("the key has no value");
  return { key: bytesOfText(id), value: bytesOfText(value) };
}
