/** Reads and writes many rows of one table. It finds the methods for that by their messages (docs/build/store-types.md). */
import { basename, extname } from "node:path";
import { isRepeated, jsonFormOf } from "@lattice/rpc/reflecting";
import { LatticeError, toHex } from "@lattice/model";
import type { CommandArguments } from "../../commands/command.ts";
import { explainOldLoad } from "../../compat/old-load.ts";
import { UsageError } from "../../errors.ts";
import type { MessageType } from "../../fields/message.ts";
import type { StoreMethod } from "../../session/store-methods.ts";
import type { Entry } from "../key-value-store.ts";
import type { StoreCalls } from "../store-calls.ts";
import type { HeldRow } from "./row-lines.ts";

/** Calls in flight share one sync of the disk. */
const DELETION_COUNT_MAX = 50;

export interface TablePage {
  /** Each has its `id`, its fields, and what else an import needs under names that start with `$`. */
  readonly rows: readonly HeldRow[];
  /** The files that the rows leave out. */
  readonly fileCount: number;
  /** The fields of which the rows have only one version. */
  readonly conflictCount: number;
  /** The rich texts, which the rows have as plain text. */
  readonly textCount: number;
}

interface Methods {
  readonly dump: StoreMethod;
  readonly load: StoreMethod;
}

export class Table {
  readonly id: string;
  readonly name: string;
  readonly #calls: StoreCalls;
  readonly #methods: Methods;
  #rows: Map<string, HeldRow> | undefined;
  /** What the writes so far have done. */
  readonly counts = { inserted: 0, updated: 0, unchanged: 0 };

  private constructor(calls: StoreCalls, name: string, methods: Methods) {
    this.id = calls.id;
    this.name = name;
    this.#calls = calls;
    this.#methods = methods;
  }

  /** Returns undefined if the store has no tables. By default, the table is named like the file. */
  static find(calls: StoreCalls, args: CommandArguments, path: string): Table | undefined {
    const dump = calls.find(
      ({ kind, request, reply }) => kind === "query" && has(request, "table", "cursor") && hasRows(reply),
    );
    const load = calls.find(
      ({ kind, request }) => kind === "command" && has(request, "table", "dry_run") && hasRows(request),
    );
    const isFound = dump !== undefined && load !== undefined;
    const [flags, others] = isFound
      ? [["value", "prefix"], "key-value stores"]
      : [["table", "new", "text", "add-all", "delete-others"], "tables"];
    const given = flags.find((flag) => args.has(flag) || args.values(flag).length > 0);
    if (given !== undefined)
      throw new UsageError(`--${given} works only for ${others}, and this is a ${calls.type}`);
    if (!isFound) return undefined;
    const name = args.value("table") ?? (path === "-" ? undefined : basename(path, extname(path)));
    if (name === undefined) throw new UsageError("name the table with --table");
    return new Table(calls, name, { dump, load });
  }

  /** Whether an import can create tables in the store. */
  get allowsSiblings(): boolean {
    return has(this.#methods.load.request, "new");
  }

  /** Another table of the store. */
  sibling(name: string): Table {
    return new Table(this.#calls, name, this.#methods);
  }

  /** Returns the rows by id, as they were at the first call. */
  async rows(): Promise<ReadonlyMap<string, HeldRow>> {
    if (this.#rows !== undefined) return this.#rows;
    const found = new Map<string, HeldRow>();
    try {
      for await (const { rows } of this.pages()) for (const row of rows) found.set(row["id"] as string, row);
    } catch (error) {
      if (!isNewTable(error)) throw error;
    }
    return (this.#rows = found);
  }

  /** Under the rule `author`, the ids of a person's rows start with that of the person. */
  async ownPrefix(): Promise<string> {
    const person = this.name.endsWith("@author") ? await this.#calls.person() : undefined;
    return person === undefined ? "" : `${toHex(person).slice(0, 32)}-`;
  }

  async *pages(): AsyncGenerator<TablePage> {
    let cursor: Uint8Array | undefined;
    do {
      const page = (await this.#calls.call(this.#methods.dump, { table: this.name, cursor })) as Omit<
        TablePage,
        "rows"
      > & {
        rows: string[];
        next: Uint8Array;
      };
      yield { ...page, rows: page.rows.map((row) => JSON.parse(row) as HeldRow) };
      cursor = page.next;
    } while (cursor.length > 0);
  }

  /** Returns the kinds of values that each field has now. */
  async kinds(): Promise<ReadonlyMap<string, readonly string[]>> {
    const method = this.#calls.find(
      ({ kind, request, reply }) => kind === "query" && has(request, "table") && has(reply, "fields"),
    );
    if (method === undefined) return new Map();
    const { fields } = (await this.#calls.call(method, { table: this.name }).catch(noFields)) as {
      fields: { name: string; kind: string }[];
    };
    return new Map(
      [...Map.groupBy(fields, ({ name }) => name)].map(([name, all]) => [name, all.map(({ kind }) => kind)]),
    );
  }

  /** Throws if the store would refuse one of the rows. */
  async check(entries: readonly Entry[], { allowsNew }: { allowsNew: boolean }): Promise<void> {
    await this.#load(entries, { new: allowsNew, dryRun: true });
  }

  /** Takes only rows that were checked. Earlier batches may have changed which fields exist. */
  async write(entries: readonly Entry[]): Promise<void> {
    const counts = await this.#load(entries, { new: true, dryRun: false });
    for (const name of ["inserted", "updated", "unchanged"] as const) this.counts[name] += counts[name];
  }

  async delete(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    const method = this.#calls.find(
      ({ rpc, request }) => /^delete$/i.test(rpc) && has(request, "table", "id"),
    );
    if (method === undefined)
      throw new UsageError(`a ${this.#calls.type} cannot delete rows: leave out --delete-others`);
    for (let at = 0; at < ids.length; at += DELETION_COUNT_MAX)
      await Promise.all(
        ids
          .slice(at, at + DELETION_COUNT_MAX)
          .map((id) => this.#calls.call(method, { table: this.name, id })),
      );
  }

  async #load(
    entries: readonly Entry[],
    options: { new: boolean; dryRun: boolean },
  ): Promise<Table["counts"]> {
    const rows = entries.map(({ value }) => Buffer.from(value).toString());
    return (await this.#calls
      .call(this.#methods.load, {
        table: this.name,
        rows,
        ...options,
      })
      .catch(explainOldLoad)) as Table["counts"];
  }
}

/** The check of the rows says whether a new table is allowed. */
function noFields(error: unknown): object {
  if (isNewTable(error)) return { fields: [] };
  throw error;
}

function isNewTable(error: unknown): boolean {
  return error instanceof LatticeError && error.code === "not-found";
}

function has({ fields }: MessageType, ...names: readonly string[]): boolean {
  return names.every((name) => fields.some((field) => field.name === name));
}

function hasRows({ fields }: MessageType): boolean {
  return fields.some((field) => field.name === "rows" && isRepeated(field) && jsonFormOf(field) === "object");
}
