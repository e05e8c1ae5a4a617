/**
 * Finds the rows that a change of a write rule has left behind, and reports them as a problem of the team.
 *
 * The rule is part of a table's stored name. An *old table* has the name of one of the app's tables, but another rule,
 * and the app does not declare it. Its rows must not show, because they were not written under the present rule.
 */
import { coded, counted, type Reason } from "@lattice/model";
import { shownName, splitName, storedName, WRITE_RULES } from "@lattice/rows/client";
import type { Live } from "@lattice/store/live";
import { LiveReads } from "../reading/live-reads.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import type { GroupOptions } from "./table-group.ts";

type Client = GroupOptions["client"];

export interface OldTable {
  readonly schema: TableSchema;
  readonly group: GroupOptions;
  /** The name for requests. */
  readonly name: string;
  /** The name in the node's list of tables. It differs from `name` only in a circle. */
  readonly lastingName: string;
}

/** Returns the names that the tables of a group would have under the other rules. */
export function possibleOldTables(group: GroupOptions): OldTable[] {
  const lastingNameOf = (schema: TableSchema): string => schema.lastingName ?? schema.storedName;
  const declared = new Set(group.schemas.map(lastingNameOf));
  return group.schemas
    .flatMap((schema) =>
      [undefined, ...WRITE_RULES].map((rule) => ({
        schema,
        group,
        name: storedName(splitName(schema.storedName).name, rule),
        lastingName: storedName(splitName(lastingNameOf(schema)).name, rule),
      })),
    )
    .filter(({ lastingName }) => !declared.has(lastingName));
}

/** Keeps those that the node lists. */
async function withRows(client: Client, possible: readonly OldTable[]): Promise<OldTable[]> {
  // The node lists the tables of circles only for their prefix.
  const prefixes = new Set(possible.map(({ lastingName }) => (lastingName.startsWith("$") ? "$" : "")));
  const replies = await Promise.all(Array.from(prefixes, (prefix) => client.tables({ prefix })));
  const listed = new Set(replies.flatMap(({ tables }) => tables.map(({ name }) => name)));
  return possible.filter(({ lastingName }) => listed.has(shownName(lastingName)));
}

export class OldTables {
  /** It has only the stream that tells of writes to the possible old tables. */
  readonly reads: LiveReads;
  readonly #client: Client;
  readonly #onChange: () => void;
  readonly #possible: OldTable[] = [];
  /** Each start of the stream takes the names that this array has by then. */
  readonly #followedNames: string[] = [];
  #problems: readonly Reason[] = [];
  #lastCheck: Promise<void> = Promise.resolve();
  #firstCheck: Promise<void> | undefined;

  constructor(client: Client, closed: AbortSignal, onChange: () => void) {
    this.reads = new LiveReads(client, closed);
    this.#client = client;
    this.#onChange = onChange;
  }

  add(group: GroupOptions): void {
    const possible = possibleOldTables(group);
    this.#possible.push(...possible);
    this.#followedNames.push(...possible.map(({ lastingName }) => lastingName));
    this.#firstCheck = undefined;
    this.reads.restart();
  }

  /** Reading them starts the stream, which then runs for a while. */
  get problems(): readonly Reason[] {
    this.#live();
    return this.#problems;
  }

  /** Keeps the problems current, until the returned function is called. */
  readonly watch = (onChange: () => void): (() => void) => this.#live().subscribe(onChange);

  /** A read awaits this, so that the status can explain an empty result at once. Only the first call asks the node. */
  whenChecked(): Promise<void> {
    // The read itself reports a store that cannot be read.
    return (this.#firstCheck ??= this.check().catch(() => undefined));
  }

  /** Checks run one after another, so that an earlier result never replaces a later one. */
  check(): Promise<void> {
    const run = (): Promise<void> => this.#findProblems();
    return (this.#lastCheck = this.#lastCheck.then(run, run));
  }

  #live(): Live<void> {
    return this.reads.refreshed<void>({
      key: "",
      empty: undefined,
      tables: this.#followedNames,
      load: () => this.check(),
    });
  }

  async #findProblems(): Promise<void> {
    const old = await withRows(this.#client, this.#possible);
    const problems: Reason[] = [];
    for (const table of old) {
      // Hidden rows count too, because they must move before a restore of their parent can show them.
      const { count } = await this.#client.countRelated({ table: table.name });
      if (count > 0) problems.push(reasonOf(table, count));
    }
    if (problems.length === 0 && this.#problems.length === 0) return;
    this.#problems = problems;
    this.#onChange();
  }
}

function reasonOf({ schema: { name: table }, group: { origin } }: OldTable, count: number): Reason {
  const caller = origin ? "their authors" : "an admin";
  const text = `${counted(count, `row of "${table}" is`, `rows of "${table}" are`)} left out, because another version of this app has another write rule. If this version is the newer one, ${caller} can call team.moveOldRows()`;
  return coded("old-rows", { count, table, ...origin }, text);
}
