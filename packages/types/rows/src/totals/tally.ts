/**
 * Keeps counts and sums by group for the stream `FollowTotals`, while rows come, change and go. Core; no I/O.
 *
 * The field `by` gives a row's groups, and the field `sum` its amount. Either is empty if the request does not name it.
 * The tally remembers what each row has contributed, so a change needs only the new row, and no other.
 */
import type { Total, TotalsRequest } from "../gen/lattice/rows/v1/rows.ts";
import type { FieldReader, Json } from "../query.ts";

interface Group {
  /** The JSON of the value that its rows have in the field `by`. */
  readonly key: string;
  /**
   * How many rows have each amount.
   * A running sum would keep the rounding errors of deleted rows, and so differ between nodes.
   */
  readonly rowCountByAmount: Map<number, number>;
}

/** What one row adds: its amount, to each of its groups. */
interface Contribution {
  readonly groups: readonly Group[];
  readonly amount: number;
}

export class Tally {
  readonly #fields: Pick<TotalsRequest, "by" | "sum">;
  readonly #groupByKey = new Map<string, Group>();
  readonly #contributionById = new Map<string, Contribution>();
  readonly #changedGroups = new Set<Group>();

  constructor(fields: Pick<TotalsRequest, "by" | "sum">) {
    this.#fields = fields;
  }

  /** Counts a row with its present values, in place of any earlier ones. */
  set(id: string, read: FieldReader): void {
    const old = this.#contributionById.get(id);
    const contribution = this.#contributionOf(read);
    // A write to other fields must not mark the groups as changed, or the stream would send them again.
    if (old !== undefined && isSame(old, contribution)) return;
    if (old !== undefined) this.#count(old, -1);
    this.#count(contribution, 1);
    this.#contributionById.set(id, contribution);
  }

  /** Stops counting a row, if it was counted. */
  delete(id: string): void {
    const old = this.#contributionById.get(id);
    if (old !== undefined) this.#count(old, -1);
    this.#contributionById.delete(id);
  }

  /**
   * Yields the groups that have changed since the last call.
   * One that has lost all its rows comes once, with a count of 0.
   */
  *takeChanges(): Iterable<Total> {
    for (const { key, rowCountByAmount } of this.#changedGroups) {
      const total = { key, count: 0, sum: 0 };
      // Rounding depends on the order of additions, so all nodes add in the same one. A typed array sorts by value.
      for (const amount of Float64Array.from(rowCountByAmount.keys()).sort()) {
        const rowCount = rowCountByAmount.get(amount)!;
        total.count += rowCount;
        total.sum += amount * rowCount;
      }
      // An empty group is dropped only now, so that a row which joins it before this call finds the same object.
      if (total.count === 0) this.#groupByKey.delete(key);
      yield total;
    }
    this.#changedGroups.clear();
  }

  /**
   * Without `by`, all rows are in the group null.
   * An amount that is not a number counts as 0, and its row is still counted.
   */
  #contributionOf(read: FieldReader): Contribution {
    const { by, sum } = this.#fields;
    const amount = sum === "" ? 0 : read(sum);
    const groups = groupKeysOf(by === "" ? null : read(by)).map((key) => {
      if (!this.#groupByKey.has(key)) this.#groupByKey.set(key, { key, rowCountByAmount: new Map() });
      return this.#groupByKey.get(key)!;
    });
    return { groups, amount: typeof amount === "number" ? amount : 0 };
  }

  /** Adds a contribution, or takes it back. */
  #count({ groups, amount }: Contribution, sign: 1 | -1): void {
    for (const group of groups) {
      const rowCount = (group.rowCountByAmount.get(amount) ?? 0) + sign;
      if (rowCount === 0) group.rowCountByAmount.delete(amount);
      else group.rowCountByAmount.set(amount, rowCount);
      this.#changedGroups.add(group);
    }
  }
}

/**
 * A row is in one group for each distinct element of an array or a set. A missing field, an empty array and an object
 * give the group null, as does an element that is not a plain value.
 */
function groupKeysOf(value: Json = null): string[] {
  const keyOf = (each: Json): string => (typeof each === "object" ? "null" : JSON.stringify(each));
  return Array.isArray(value) && value.length > 0 ? [...new Set(value.map(keyOf))] : [keyOf(value)];
}

function isSame(a: Contribution, b: Contribution): boolean {
  return (
    a.amount === b.amount &&
    a.groups.length === b.groups.length &&
    a.groups.every((group, at) => group === b.groups[at])
  );
}
