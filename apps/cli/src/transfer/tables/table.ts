/**
 * Reads and writes many rows of one table, for imports and exports of JSON Lines and CSV.
 *
 * The command knows no store type by name. So any type has tables if it has one query that dumps rows page by page, and
 * one command that loads rows and can do a dry run. The functions at the end recognize these methods, and optional ones
 * for listing fields, counting rows and deleting a row, by the fields of their messages. Rows travel as JSON texts.
 *
 * If the dump also takes `ids` and `like`, an import reads only the rows that its file may refer to. Otherwise
 * it reads the whole table once, and holds it in memory.
 *
 * If the dump gives `versions`, each write names the version of the row that the import has read. The store then leaves
 * a row that somebody has changed since.
 */
import { basename, extname } from "node:path";
import { LISTED_COUNT_MAX } from "@lattice/rpc/internal/importing";
import { isRepeated, jsonFormOf } from "@lattice/rpc/reflecting";
import { LatticeError, toHex } from "@lattice/model";
import type { CommandArguments } from "../../commands/command.ts";
import { UsageError } from "../../errors.ts";
import type { MessageType } from "../../fields/message.ts";
import type { StoreMethod } from "../../session/store-methods.ts";
import type { LoadReply } from "../changes/row-changes.ts";
import type { Entry } from "../key-value-store.ts";
import type { StoreCalls } from "../store-calls.ts";
import type { StoredRow } from "./row-lines.ts";

/** Rows are deleted one per call. This many calls run at once, so that they share one sync of the disk. */
const DELETION_COUNT_MAX = 50;
/** The rows of this many ids usually fit into one page. */
const ID_COUNT_PER_CALL = 200;
/** No row has a longer id. Asking for such ids could make a request too large. */
const ID_LENGTH_MAX = 4096;
/** The version of a row that does not exist. */
const NO_VERSION = "none";

export interface TablePage {
  /** Each has its `id`, its fields, and what else an import needs under names that start with `$`. */
  readonly rows: readonly StoredRow[];
  /** The files that the rows leave out. */
  readonly fileCount: number;
  /** The fields of which the rows have only one version. */
  readonly conflictCount: number;
  /** The rich texts, which the rows have as plain text. */
  readonly textCount: number;
  /** After a search with a `Likeness`: the highest number in the id of a row that the page has passed. */
  readonly lastNumber?: number | undefined;
  /** After such a search: the deleted rows that have one of its id endings. */
  readonly deleted?: { readonly ids: readonly string[] } | undefined;
}

/** Describes lines without ids. A row resembles them if it has one of the id endings, or a line's values. */
export interface Likeness {
  readonly idEndings: readonly string[];
  readonly fields: readonly string[];
  /** For each line, a JSON array with a value for each of `fields`. */
  readonly lines: readonly string[];
  /** The characters of an id before the part that has its number. */
  readonly prefixLength: number;
}

/** A page as the store sends it. An empty `next` marks the last one. */
interface DumpReply extends Omit<TablePage, "rows"> {
  readonly rows: readonly string[];
  readonly next: Uint8Array;
}

/** The optional fields of a request for a dump, which only an import sets. */
interface RowChoice {
  readonly ids?: readonly string[];
  readonly like?: Likeness | undefined;
  readonly versions?: boolean;
}

interface Methods {
  readonly dump: StoreMethod;
  readonly load: StoreMethod;
}

/** The flags that work for only one kind of store. */
const KEY_VALUE_FLAGS = { flags: ["value", "prefix"], stores: "key-value stores" };
const TABLE_FLAGS = {
  flags: [
    "table",
    "circle",
    "new",
    "text",
    "number",
    "date-order",
    "add-all",
    "delete-others",
    "prefer-file",
    "overwrite",
  ],
  stores: "tables",
};

export class Table {
  /** The id of the store. */
  readonly id: string;
  readonly name: string;
  readonly #calls: StoreCalls;
  readonly #methods: Methods;
  /** The rows that `rows` has read so far. */
  readonly #rows = new Map<string, StoredRow>();
  readonly #askedIds = new Set<string>();
  readonly #versions = new WeakMap<StoredRow, string>();
  #ownPrefix: string | undefined;
  #hasAllRows = false;

  private constructor(calls: StoreCalls, name: string, methods: Methods) {
    this.id = calls.id;
    this.name = name;
    this.#calls = calls;
    this.#methods = methods;
  }

  /**
   * Returns undefined if the store has no tables. Throws if a flag is for the other kind of store. By
   * default, the table is named like the file.
   */
  static find(calls: StoreCalls, args: CommandArguments, path: string): Table | undefined {
    const dump = calls.find(dumpsRows);
    const load = calls.find(loadsRows);
    const isFound = dump !== undefined && load !== undefined;

    // These are the flags of the other kind of store, which must not be given.
    const { flags, stores } = isFound ? KEY_VALUE_FLAGS : TABLE_FLAGS;
    // `has` knows only the switches, and `values` only the flags with a value.
    const given = flags.find((flag) => args.has(flag) || args.values(flag).length > 0);
    if (given !== undefined)
      throw new UsageError(`--${given} works only for ${stores}, and this is a ${calls.type}`);
    if (!isFound) return undefined;

    const name = args.value("table") ?? (path === "-" ? undefined : basename(path, extname(path)));
    if (name === undefined) throw new UsageError("name the table with --table");
    return new Table(calls, name, { dump, load });
  }

  /**
   * Whether an import can create tables in the store. A store type with fixed tables has no field `new` in its request.
   */
  get allowsSiblings(): boolean {
    return has(this.#methods.load.request, "new");
  }

  /** Another table of the store. */
  sibling(name: string): Table {
    return new Table(this.#calls, name, this.#methods);
  }

  /**
   * Returns a map by id that has at least the existing rows of `ids`, or all rows without that argument. An id also
   * finds the row that has `ownPrefix` before it. A table that does not exist yet has no rows.
   *
   * Each row is read once, so that all passes of an import compare with the same rows.
   */
  async rows(ids?: Iterable<string> | AsyncIterable<string>): Promise<ReadonlyMap<string, StoredRow>> {
    if (this.#hasAllRows) return this.#rows;
    try {
      if (ids !== undefined && has(this.#methods.dump.request, "ids")) {
        for await (const batch of this.#unaskedBatches(ids)) await this.#keepRows({ ids: batch });
        return this.#rows;
      }
      await this.#keepRows({});
    } catch (error) {
      if (!isNewTable(error)) throw error;
    }
    this.#hasAllRows = true;
    return this.#rows;
  }

  async *#unaskedBatches(ids: Iterable<string> | AsyncIterable<string>): AsyncGenerator<string[]> {
    const ownPrefix = await this.ownPrefix();
    let batch: string[] = [];
    for await (const given of ids) {
      for (const id of [given, ownPrefix + given]) {
        if (this.#askedIds.has(id) || this.#rows.has(id) || id.length > ID_LENGTH_MAX) continue;
        this.#askedIds.add(id);
        batch.push(id);
      }
      if (batch.length < ID_COUNT_PER_CALL) continue;
      yield batch;
      batch = [];
    }
    if (batch.length > 0) yield batch;
  }

  async #keepRows(choice: RowChoice): Promise<void> {
    for await (const { rows } of this.pages({ ...choice, versions: true }))
      for (const row of rows) this.keep(row);
  }

  /** Adds a row that a search has found to those of `rows`. Returns the version that was read first. */
  keep(row: StoredRow): StoredRow {
    const id = row["id"] as string;
    if (!this.#rows.has(id)) this.#rows.set(id, row);
    return this.#rows.get(id)!;
  }

  /** Yields at least the rows that resemble `like`, or all rows without it. They need not stay in memory. */
  async *search(like?: Likeness): AsyncGenerator<Pick<TablePage, "rows" | "lastNumber" | "deleted">> {
    // A store that cannot search must send all rows for any question, so it is asked only once. Any other store
    // is asked even if all rows are here, because it also knows the deleted ones.
    if ((this.#hasAllRows && like === undefined) || !has(this.#methods.dump.request, "like")) {
      yield { rows: [...(await this.rows()).values()] };
      return;
    }
    try {
      yield* this.pages({ like, versions: true });
    } catch (error) {
      if (!isNewTable(error)) throw error;
    }
  }

  /** Returns the rows that were deleted last, as many as the store lists at once. It is empty if the store cannot say. */
  async deletedRows(): Promise<StoredRow[]> {
    const method = this.#calls.find(listsTrash);
    if (method === undefined) return [];
    const { rows } = (await this.#calls.call(method, { table: this.name })) as {
      rows: { row: { id: string; fields: string } }[];
    };
    return rows.map(({ row }) => ({ ...(JSON.parse(row.fields) as StoredRow), id: row.id }));
  }

  /** Returns the number of rows. */
  async count(): Promise<number> {
    const method = this.#calls.find(countsRows);
    if (this.#hasAllRows || method === undefined) return (await this.rows()).size;
    try {
      return ((await this.#calls.call(method, { table: this.name })) as { count: number }).count;
    } catch (error) {
      if (isNewTable(error)) return 0;
      throw error;
    }
  }

  /**
   * In a table whose name ends with `@author`, only its author may change a row, and the row's id starts with 32 hex
   * digits of that person's id and a hyphen. Returns that start for this node's person, or an empty text for any other
   * table.
   */
  async ownPrefix(): Promise<string> {
    if (this.#ownPrefix !== undefined) return this.#ownPrefix;
    const person = this.name.endsWith("@author") ? await this.#calls.person() : undefined;
    this.#ownPrefix = person === undefined ? "" : `${toHex(person).slice(0, 32)}-`;
    return this.#ownPrefix;
  }

  /** Whether others may have rows that this node cannot learn of at the moment. */
  isCutOff(): Promise<boolean> {
    return this.#calls.isCutOff();
  }

  async *pages(choice: RowChoice = {}): AsyncGenerator<TablePage> {
    let cursor: Uint8Array | undefined;
    do {
      const request = { table: this.name, cursor, ...choice };
      const page = (await this.#calls.call(this.#methods.dump, request)) as DumpReply;
      yield { ...page, rows: page.rows.map((row) => this.#parse(row)) };
      cursor = page.next;
    } while (cursor.length > 0);
  }

  #parse(json: string): StoredRow {
    const parsed = JSON.parse(json) as StoredRow;
    if (parsed["$version"] === undefined) return parsed;
    const { $version: version, ...row } = parsed;
    this.#versions.set(row, version as string);
    return row;
  }

  /** Returns the version of the row as `rows` has read it. Undefined if it has not, or if the store has no versions. */
  #versionOf(id: string, ownPrefix = ""): string | undefined {
    if (!has(this.#methods.dump.request, "versions")) return undefined;
    const row = this.#rows.get(id) ?? this.#rows.get(ownPrefix + id);
    if (row !== undefined) return this.#versions.get(row);
    return this.#hasAllRows || this.#askedIds.has(id) ? NO_VERSION : undefined;
  }

  /**
   * Returns the kinds of values that each field has, such as "number". Unlike `rows`, it asks the store each time. It
   * is empty if the store cannot say.
   */
  async kinds(): Promise<ReadonlyMap<string, readonly string[]>> {
    const method = this.#calls.find(describesFields);
    if (method === undefined) return new Map();
    const { fields } = (await this.#calls.call(method, { table: this.name }).catch(noFields)) as {
      fields: { name: string; kind: string }[];
    };
    return new Map(
      [...Map.groupBy(fields, ({ name }) => name)].map(([name, all]) => [name, all.map(({ kind }) => kind)]),
    );
  }

  /** Throws if the store would refuse one of the rows. `allowsNew` permits a new table, field or kind of value. */
  async check(entries: readonly Entry[], { allowsNew }: { allowsNew: boolean }): Promise<LoadReply> {
    return await this.#load(entries.map(jsonOf), { new: allowsNew, dryRun: true });
  }

  /**
   * Takes only rows that `check` has accepted, so `--new` has been enforced already. Here new fields and kinds are
   * always permitted: an earlier batch may have removed the last value of one, and the store would then take it for
   * new.
   */
  async write(entries: readonly Entry[]): Promise<LoadReply> {
    const ownPrefix = await this.ownPrefix();
    const rows = entries.map((entry) => {
      const version = this.#versionOf(Buffer.from(entry.key).toString(), ownPrefix);
      // The row has at least its id, so a further member can go before the closing brace.
      return version === undefined ? jsonOf(entry) : `${jsonOf(entry).slice(0, -1)},"$version":"${version}"}`;
    });
    return await this.#load(rows, { new: true, dryRun: false });
  }

  /** Throws if the store would refuse to delete the rows. In a table with authors, they must be this person's. */
  async checkDeletion(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    this.#deleteMethod();
    const role = this.name.endsWith("@admins") ? await this.#calls.role() : undefined;
    if (role === "reader" || role === "writer")
      throw new LatticeError(
        "permission-denied",
        `nothing was imported: only admins may delete rows of ${this.name}: leave out --delete-others`,
      );
  }

  /** Fills `outcomes` as it goes. A row is skipped if it has changed since `rows` has read it. */
  async delete(ids: readonly string[], outcomes: Map<string, "deleted" | "skipped">): Promise<void> {
    const deleteRow = async (id: string): Promise<void> => {
      try {
        await this.#calls.call(this.#deleteMethod(), {
          table: this.name,
          id,
          ifVersion: this.#versionOf(id),
        });
        outcomes.set(id, "deleted");
      } catch (error) {
        if (LatticeError.from(error).code !== "conflict") throw error;
        outcomes.set(id, "skipped");
      }
    };
    for (let at = 0; at < ids.length; at += DELETION_COUNT_MAX) {
      const some = ids.slice(at, at + DELETION_COUNT_MAX);
      // All calls end before an error is thrown, so that the way back has their writes.
      for (const result of await Promise.allSettled(some.map(deleteRow)))
        if (result.status === "rejected") throw LatticeError.from(result.reason);
    }
  }

  #deleteMethod(): StoreMethod {
    const method = this.#calls.find(deletesRow);
    if (method !== undefined) return method;
    throw new UsageError(`a ${this.#calls.type} cannot delete rows: leave out --delete-others`);
  }

  async #load(rows: readonly string[], options: { new: boolean; dryRun: boolean }): Promise<LoadReply> {
    const request = { table: this.name, rows, show: LISTED_COUNT_MAX, ...options };
    return (await this.#calls.call(this.#methods.load, request)) as LoadReply;
  }
}

/** The value is the whole row with its id, so the key is not sent. */
function jsonOf({ value }: Entry): string {
  return Buffer.from(value).toString();
}

/** A table that does not exist has no fields. Whether it may be created shows later, in `check`. */
function noFields(error: unknown): object {
  if (isNewTable(error)) return { fields: [] };
  throw error;
}

function isNewTable(error: unknown): boolean {
  return error instanceof LatticeError && error.code === "not-found";
}

function dumpsRows({ kind, request, reply }: StoreMethod): boolean {
  return kind === "query" && has(request, "table", "cursor") && hasRows(reply);
}

function loadsRows({ kind, request }: StoreMethod): boolean {
  return kind === "command" && has(request, "table", "dry_run") && hasRows(request);
}

function describesFields({ kind, request, reply }: StoreMethod): boolean {
  return kind === "query" && has(request, "table") && has(reply, "fields");
}

/** This goes by the name too, because other methods, such as a restore, take the same fields. */
function deletesRow({ rpc, request }: StoreMethod): boolean {
  return /^delete$/i.test(rpc) && has(request, "table", "id");
}

function listsTrash({ rpc, request, reply }: StoreMethod): boolean {
  return /^trash$/i.test(rpc) && has(request, "table") && has(reply, "rows");
}

function countsRows({ rpc, request, reply }: StoreMethod): boolean {
  const isCount = (name: string): boolean => /^count$/i.test(name);
  return isCount(rpc) && has(request, "table") && reply.fields.some(({ name }) => isCount(name));
}

function has({ fields }: MessageType, ...names: readonly string[]): boolean {
  return names.every((name) => fields.some((field) => field.name === name));
}

function hasRows({ fields }: MessageType): boolean {
  return fields.some((field) => field.name === "rows" && isRepeated(field) && jsonFormOf(field) === "object");
}
