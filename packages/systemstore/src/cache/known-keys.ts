/**
 * The decoded rows of the keys in a system table, and their people. Core.
 *
 * A change of the table leaves most of these rows as they are, so only those that it has written are read again. Only keys that
 * were admitted are kept, so strangers cannot fill the memory.
 */
import { bytesFromKey, bytesKey, compareBytes, concatBytes, type PubKey } from "@lattice/model";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { weaver } from "@lattice/proto";
import type { StateReader } from "@lattice/store";
import { People, type PeopleNames } from "../people/people.ts";
import type { KnownKey } from "../people/place.ts";
import { LEVEL_OPS_KEY, MEMBER, parse, PEOPLE_KEY, prefixRange, STANDING, TICKETS_KEY } from "../rows.ts";
import { plainStanding, rankOf } from "../standing.ts";

/** These rows decide how all keys are read. */
const RULE_ROWS = [LEVEL_OPS_KEY, PEOPLE_KEY, TICKETS_KEY].map(bytesKey);
const KEY_PREFIXES = [MEMBER, STANDING].map(bytesKey);

export class KnownKeys {
  readonly #read: StateReader;
  readonly #names: PeopleNames;
  /** This map and the set have the `bytesKey` of a key. */
  readonly #decoded = new Map<string, KnownKey>();
  readonly #stale = new Set<string>();
  #sorted: KnownKey[] | undefined;
  #people: People | false | undefined;
  #hasLevelOps: boolean | undefined;

  constructor(read: StateReader, names: PeopleNames) {
    this.#read = read;
    this.#names = names;
  }

  /** Takes the `bytesKey` of each row that was written; undefined if any may have changed. */
  noteChanged(rows: ReadonlySet<string> | undefined): void {
    if (rows === undefined || RULE_ROWS.some((row) => rows.has(row))) return this.#clear();
    if (this.#people) this.#people.forgetNames();
    for (const row of rows) {
      const prefix = KEY_PREFIXES.find((each) => row.startsWith(each));
      if (prefix === undefined) continue;
      const name = row.slice(prefix.length);
      this.#decoded.delete(name);
      if (this.#sorted !== undefined) this.#stale.add(name);
    }
  }

  hasLevelOps(): boolean {
    return (this.#hasLevelOps ??= this.#table.has(LEVEL_OPS_KEY));
  }

  get(key: Uint8Array): KnownKey | undefined {
    const cached = this.#decoded.get(bytesKey(key));
    if (cached !== undefined) return cached;
    const stored = this.#table.get(concatBytes(MEMBER, key));
    if (stored === undefined) return undefined;
    const settled = this.hasLevelOps() ? this.#table.get(concatBytes(STANDING, key)) : undefined;
    return this.#decode(key, { stored, settled });
  }

  /** Every key that was ever admitted, sorted. The list is valid until the table changes. */
  all(): readonly KnownKey[] {
    this.#catchUp();
    return (this.#sorted ??= this.#readAll());
  }

  /** Undefined if the store has no people. */
  people(): People | undefined {
    this.#catchUp();
    this.#people ??= this.#table.has(PEOPLE_KEY) && this.#readPeople();
    return this.#people || undefined;
  }

  get #table() {
    return this.#read.table("system");
  }

  #clear(): void {
    this.#decoded.clear();
    this.#stale.clear();
    this.#sorted = this.#people = this.#hasLevelOps = undefined;
  }

  #catchUp(): void {
    if (this.#stale.size === 0) return;
    for (const name of this.#stale) {
      const known = this.get(bytesFromKey(name));
      // Only a late op or a correction takes a key away, which is rare.
      if (known === undefined) return this.#clear();
      putSorted(this.#sorted!, known);
      if (this.#people) this.#people.put(known);
      this.#stale.delete(name);
    }
  }

  #readPeople(): People {
    const people = new People(this.#table.get(TICKETS_KEY)?.slice(), this.#names);
    for (const known of this.all()) people.put(known);
    return people;
  }

  /** Two scans cost much less than two lookups for each key. */
  #readAll(): KnownKey[] {
    const standings = new Map<string, Uint8Array>();
    for (const [row, value] of this.#table.range(prefixRange(STANDING)))
      standings.set(bytesKey(row).slice(STANDING.length), value);
    return Array.from(this.#table.range(prefixRange(MEMBER)), ([row, stored]) => {
      const key = row.subarray(MEMBER.length);
      const name = bytesKey(key);
      return this.#decoded.get(name) ?? this.#decode(key, { stored, settled: standings.get(name) });
    });
  }

  /** Copies all bytes, since a view would keep a shared buffer in memory. */
  #decode(
    key: Uint8Array,
    { stored, settled }: { stored: Uint8Array; settled: Uint8Array | undefined },
  ): KnownKey {
    const row = parse(weaver.MemberRow, stored.slice());
    const standing = settled ? parse(weaver.Standing, settled.slice()) : plainStanding(row.grants);
    const known = { ...row, key: key.slice() as PubKey, standing, role: rankOf(standing).role };
    this.#decoded.set(bytesKey(key), known);
    return known;
  }
}

function putSorted(sorted: KnownKey[], known: KnownKey): void {
  const at = partitionPoint(0, sorted.length, (each) => compareBytes(sorted[each]!.key, known.key) < 0);
  const isListed = at < sorted.length && compareBytes(sorted[at]!.key, known.key) === 0;
  sorted.splice(at, isListed ? 1 : 0, known);
}
