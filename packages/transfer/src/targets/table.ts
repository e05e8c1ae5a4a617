/**
 * One table of a store. Rows travel as JSON texts. A store type that cannot choose rows by `ids` or `where` sends all,
 * and one without `versions` cannot notice that a row has changed during an import.
 */
import { LatticeError } from "@lattice/model/errors";
import { isField, type Json, type Row, type Schema } from "../row.ts";
import { batchesOf, type Settle } from "./batches.ts";
import type { StoreCalls } from "./store-calls.ts";
import { NO_LOSSES, StoreTarget } from "./store-target.ts";
import { NO_REVIVALS, type Change, type CheckOptions, type Losses, type Revivals } from "./target.ts";

/** The fields of a row have no order. So a row of this table lists the columns of the table that its id names. */
const ORDER_TABLE = "$columns";
/** Rows are deleted one per call. This many calls run at once, so that they share one sync of the disk. */
const DELETION_COUNT_MAX = 50;
/** A longer id or value would make a request too large. No row has such an id. */
const ASKED_LENGTH_MAX = 256 << 10;
const REVIVED_COUNT_MAX = 20;
/** The store cuts a list of fields a little above this length. */
const LISTED_FIELD_COUNT_MAX = 900;

/** These are as in rows.proto. Another store type may leave out the optional parts. */
type DumpReply = Partial<Losses> & { readonly rows: readonly string[] };
type Field = { readonly name: string; readonly kind: string };
interface LoadReply {
  readonly shown?: { readonly revived?: { count: number; ids: string[]; lostFields: string[] } };
  readonly skipped?: { readonly ids: readonly string[] };
}

export class Table extends StoreTarget {
  override readonly name: string;
  override readonly ownPrefix: string;

  constructor(calls: StoreCalls, name: string, ownPrefix = "") {
    super(calls);
    this.name = name;
    this.ownPrefix = ownPrefix;
  }

  async *rows(ids?: readonly string[], { versions } = { versions: true }): AsyncGenerator<readonly Row[]> {
    if (ids === undefined) return yield* this.#dump({ versions });
    const wanted = new Set(this.ownPrefix === "" ? ids : ids.flatMap((id) => [id, this.ownPrefix + id]));
    if (this.calls.offers("dump", "ids"))
      for (const some of askedBatches(wanted)) yield* this.#dump({ ids: some });
    else for await (const rows of this.#dump({})) yield rows.filter(({ id }) => wanted.has(id));
  }

  async *rowsWith(field: string, values: readonly (string | number)[]): AsyncGenerator<readonly Row[]> {
    const wanted = new Set(values);
    const isWanted = ({ fields }: Row): boolean => wanted.has(fields.get(field) as string);
    if (this.calls.offers("dump", "where"))
      for (const some of askedBatches(wanted))
        yield* this.#dump({ where: JSON.stringify({ [field]: { in: some } }) });
    else for await (const rows of this.#dump({})) yield rows.filter(isWanted);
  }

  async assertExists(): Promise<void> {
    await this.calls.call("dump", { table: this.name, limit: 1 });
  }

  async *#dump(choice: {
    ids?: readonly string[];
    where?: string;
    versions?: boolean;
  }): AsyncGenerator<readonly Row[]> {
    this.losses = NO_LOSSES;
    try {
      const request = { table: this.name, versions: true, ...choice };
      for await (const page of this.calls.pages<DumpReply>("dump", request)) {
        this.addLosses(page);
        yield page.rows.map(rowOf);
      }
    } catch (error) {
      if (!isMissingTable(error)) throw error;
    }
  }

  /** The remembered columns come first, even those in which no row has a value. The other fields follow by name. */
  override async columns(): Promise<Schema> {
    const kinds = await this.#kinds();
    const names = [...(await this.#savedColumns()), ...[...kinds.keys()].toSorted()];
    return new Map(names.map((name) => [name, kinds.get(name) ?? []]));
  }

  /** A file that updates only some columns leaves the order alone. */
  async rememberColumns(names: readonly string[]): Promise<void> {
    if (!this.calls.offers("load", "new")) return;
    const columns = [...(await this.columns())];
    const fields = columns.filter(([, kinds]) => kinds.length > 0);
    if (fields.length === 0 || !fields.every(([name]) => names.includes(name))) return;
    if (JSON.stringify(columns.map(([name]) => name)) === JSON.stringify(names)) return;
    const rows = [JSON.stringify({ id: this.name, names })];
    await this.calls.call("load", { table: ORDER_TABLE, rows, new: true });
  }

  /** Leaves out the fields that hold only files, which these formats cannot contain. */
  async #kinds(): Promise<Schema> {
    const kinds = new Map<string, string[]>();
    for (const { name, kind } of await this.#fields())
      if (kind !== "file") kinds.set(name, [...new Set(kinds.get(name)).add(kind)]);
    return kinds;
  }

  async #fields(): Promise<readonly Field[]> {
    if (!this.calls.offers("fields")) return await fieldsIn(this.rows());
    try {
      const { fields } = await this.calls.call<{ fields: Field[] }>("fields", { table: this.name });
      return fields.length < LISTED_FIELD_COUNT_MAX ? fields : [...fields, ...(await fieldsIn(this.rows()))];
    } catch (error) {
      if (isMissingTable(error)) return [];
      // The store does not list the fields of a circle's table. If the name is invalid, the dump says so too.
      if (LatticeError.from(error).code === "invalid-argument") return await fieldsIn(this.rows());
      throw error;
    }
  }

  /** Somebody may have edited the row, so its shape is checked. A type with fixed tables keeps no order. */
  async #savedColumns(): Promise<readonly string[]> {
    if (!this.calls.offers("load", "new")) return [];
    for await (const [row] of new Table(this.calls, ORDER_TABLE).rows([this.name])) {
      const names: unknown = row?.fields.get("names");
      if (Array.isArray(names)) return names.filter((name) => typeof name === "string" && isField(name));
    }
    return [];
  }

  async checkBatch(changes: readonly Change[], { allowsNew }: CheckOptions): Promise<Revivals> {
    const rows = changes.filter(({ kind }) => kind !== "delete").map((change) => jsonOf(change));
    if (rows.length < changes.length) await this.#checkDeletion();
    if (rows.length === 0) return NO_REVIVALS;
    const request = { table: this.name, rows, new: allowsNew, dryRun: true, show: REVIVED_COUNT_MAX };
    const revived = (await this.calls.call<LoadReply>("load", request)).shown?.revived;
    if (revived === undefined) return NO_REVIVALS;
    return { revivedCount: revived.count, revived: revived.ids, lostFields: revived.lostFields };
  }

  async #checkDeletion(): Promise<void> {
    if (!this.calls.offers("delete"))
      throw new LatticeError("failed-precondition", `a ${this.calls.options.type} cannot delete rows`);
    if (!this.name.endsWith("@admins")) return;
    const role = (await this.calls.members()).peers.find(({ self }) => self)?.role;
    if (role === "reader" || role === "writer")
      throw new LatticeError("permission-denied", `only admins may delete rows of ${this.name}`);
  }

  async writeBatch(changes: readonly Change[], settle: Settle): Promise<void> {
    const { load = [], deletions = [] } = Object.groupBy(changes, ({ kind }) =>
      kind === "delete" ? "deletions" : "load",
    );
    if (load.length > 0) await this.#load(load, settle);
    for (let at = 0; at < deletions.length; at += DELETION_COUNT_MAX) {
      const calls = deletions.slice(at, at + DELETION_COUNT_MAX).map((each) => this.#delete(each, settle));
      // All calls end before an error is thrown, so that the way back has their writes.
      await Promise.allSettled(calls);
      await Promise.all(calls);
    }
  }

  /**
   * The check has enforced `allowsNew`. Here new fields are always permitted: an earlier batch may have removed the last
   * value of one, and the store would then take it for new.
   */
  async #load(changes: readonly Change[], settle: Settle): Promise<void> {
    const versionOfNew = this.calls.offers("dump", "versions") ? "none" : undefined;
    const rows = changes.map((change) => jsonOf(change, change.before?.version ?? versionOfNew));
    const reply = await this.calls.call<LoadReply>("load", { table: this.name, rows, new: true });
    const skipped = new Set(reply.skipped?.ids);
    for (const change of changes)
      settle(
        change,
        skipped.has(change.id) || skipped.has(this.ownPrefix + change.id) ? "overtaken" : "done",
      );
  }

  async #delete(change: Change, settle: Settle): Promise<void> {
    try {
      await this.calls.call("delete", { table: this.name, id: change.id, ifVersion: change.before?.version });
      settle(change, "done");
    } catch (error) {
      if (LatticeError.from(error).code !== "conflict") throw error;
      settle(change, "overtaken");
    }
  }
}

function askedBatches<Value extends string | number>(values: ReadonlySet<Value>): Iterable<Value[]> {
  const lengthOf = (value: Value): number => String(value).length;
  return batchesOf(
    [...values].filter((value) => lengthOf(value) <= ASKED_LENGTH_MAX),
    lengthOf,
  );
}

function rowOf(json: string): Row {
  const row = JSON.parse(json) as Record<string, Json>;
  const { id, $created, $kinds, $version } = row as Record<string, never>;
  const fields = new Map<string, Json>();
  for (const name of Object.keys(row)) if (isField(name)) fields.set(name, row[name]!);
  const kinds = $kinds === undefined ? undefined : new Map(Object.entries<string>($kinds));
  return { id: String(id), fields, created: $created, kinds, version: $version };
}

function jsonOf({ id, set, unset, created, kinds }: Change, version?: string): string {
  return JSON.stringify({
    id,
    ...Object.fromEntries(set),
    $created: created,
    $kinds: kinds?.size ? Object.fromEntries(kinds) : undefined,
    $unset: unset.length > 0 ? unset : undefined,
    $version: version,
  });
}

async function fieldsIn(pages: AsyncIterable<readonly Row[]>): Promise<Field[]> {
  const found = new Map<string, Field>();
  for await (const rows of pages)
    for (const [name, value] of rows.flatMap(({ fields }) => [...fields])) {
      const kind = value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
      found.set(`${kind} ${name}`, { name, kind });
    }
  return [...found.values()];
}

function isMissingTable(error: unknown): boolean {
  return LatticeError.from(error).code === "not-found";
}
