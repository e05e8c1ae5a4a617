/** Counts and sums by group. It remembers what each row has added, so a change needs no other row. Core; no I/O. */
import type { Total, TotalsRequest } from "../gen/lattice/rows/v1/rows.ts";
import type { FieldReader, Json } from "../query.ts";

interface Group {
  readonly key: string;
  /** How many rows have each amount. A running sum would keep the rounding errors of deleted rows, and differ between nodes. */
  readonly counts: Map<number, number>;
}

interface Share {
  readonly groups: readonly Group[];
  readonly amount: number;
}

export class Tally {
  readonly #fields: Pick<TotalsRequest, "by" | "sum">;
  readonly #groups = new Map<string, Group>();
  readonly #shares = new Map<string, Share>();
  readonly #changed = new Set<Group>();

  constructor(fields: Pick<TotalsRequest, "by" | "sum">) {
    this.#fields = fields;
  }

  /** Without `read`, the row does not count. */
  set(id: string, read: FieldReader | undefined): void {
    const old = this.#shares.get(id);
    const share = read && this.#shareOf(read);
    if (old && share && isSame(old, share)) return;
    if (old) this.#add(old, -1);
    if (share === undefined) return void this.#shares.delete(id);
    this.#add(share, 1);
    this.#shares.set(id, share);
  }

  /** Yields the groups that have changed since the last call. */
  *takeChanges(): Iterable<Total> {
    for (const { key, counts } of this.#changed) {
      const total = { key, count: 0, sum: 0 };
      for (const amount of Float64Array.from(counts.keys()).sort()) {
        total.count += counts.get(amount)!;
        total.sum += amount * counts.get(amount)!;
      }
      if (total.count === 0) this.#groups.delete(key);
      yield total;
    }
    this.#changed.clear();
  }

  #shareOf(read: FieldReader): Share {
    const { by, sum } = this.#fields;
    const amount = sum === "" ? 0 : read(sum);
    const groups = keysOf(by === "" ? null : read(by)).map((key) => {
      if (!this.#groups.has(key)) this.#groups.set(key, { key, counts: new Map() });
      return this.#groups.get(key)!;
    });
    return { groups, amount: typeof amount === "number" ? amount : 0 };
  }

  #add({ groups, amount }: Share, sign: 1 | -1): void {
    for (const group of groups) {
      const count = (group.counts.get(amount) ?? 0) + sign;
      if (count === 0) group.counts.delete(amount);
      else group.counts.set(amount, count);
      this.#changed.add(group);
    }
  }
}

function keysOf(value: Json = null): string[] {
  const keyOf = (each: Json): string => (typeof each === "object" ? "null" : JSON.stringify(each));
  return Array.isArray(value) && value.length > 0 ? [...new Set(value.map(keyOf))] : [keyOf(value)];
}

function isSame(a: Share, b: Share): boolean {
  return (
    a.amount === b.amount &&
    a.groups.length === b.groups.length &&
    a.groups.every((group, at) => group === b.groups[at])
  );
}
