/** A table, keys or a log in memory, with the steps that a person takes on it. */
import { applyPlan, exportLines, planImport } from "../../src/index.ts";
import type { ExportOptions, ImportOptions, Json, Plan, Row } from "../../src/index.ts";
import type { Change, Checked, Target, Written } from "../../src/targets/target.ts";

export type Plain = { readonly id: string } & Readonly<Record<string, Json | undefined>>;
export type Choices = Partial<ImportOptions>;

const PAGE_ROW_COUNT = 2;

export class MemoryTarget implements Target {
  readonly shape: Target["shape"];
  readonly store = "store";
  readonly name: string;
  readonly ownPrefix: string;
  readonly losses = { fileCount: 0, conflictCount: 0, textCount: 0 };
  /** The rows that have been read. */
  sentCount = 0;
  /** `write` fails after so many changes. */
  failsAfter = Infinity;
  order: readonly string[] = [];
  readonly #rows = new Map<string, Row>();
  readonly #deleted = new Set<string>();
  #version = 0;

  constructor(
    rows: readonly Plain[] = [],
    { shape = "table", name = "shop", ownPrefix = "" }: Partial<Target> = {},
  ) {
    this.shape = shape;
    this.name = name;
    this.ownPrefix = ownPrefix;
    this.put(...rows);
  }

  get plain(): Plain[] {
    return Array.from(this.#rows.values(), ({ id, fields }) => ({ id, ...Object.fromEntries(fields) }));
  }

  column(name: string): (Json | undefined)[] {
    return this.plain.map((row) => row[name]);
  }

  /** An undefined value removes its field. A list is a set. */
  put(...rows: readonly Plain[]): void {
    for (const { id, ...given } of rows) {
      const all = Object.entries({ ...Object.fromEntries(this.#rows.get(id)?.fields ?? []), ...given });
      const { sets = [], others = [] } = Object.groupBy(all, ([, value]) =>
        Array.isArray(value) ? "sets" : "others",
      );
      const sorted = sets.map(([name, value]) => [name, (value as string[]).toSorted()] as const);
      const fields = new Map(
        [...others, ...sorted].filter(([, value]) => value !== undefined),
      ) as Row["fields"];
      const kinds = new Map(sets.map(([name]) => [name, "set"]));
      this.#rows.set(id, {
        id,
        fields,
        kinds,
        created: "2026-01-02T00:00:00.000Z",
        version: `${++this.#version}`,
      });
      this.#deleted.delete(id);
    }
  }

  delete(id: string): void {
    this.#rows.delete(id);
    this.#deleted.add(id);
  }

  async export(options: ExportOptions = { format: "csv" }): Promise<string> {
    let all = "";
    for await (const { text } of exportLines(this, options)) all += text;
    return all;
  }

  plan(text: string, choices: Choices = {}): Promise<Plan> {
    const nameOption: ImportOptions["nameOption"] = (option, value) =>
      `<${[option, value].join(" ").trim()}>`;
    const format = text.startsWith("{") ? "jsonl" : "csv";
    return planImport(this, new TextEncoder().encode(text), { format, nameOption, ...choices });
  }

  async take(text: string, choices: Choices = {}): Promise<Plan> {
    const plan = await this.plan(text, choices);
    await applyPlan(this, plan);
    return plan;
  }

  rows(ids?: readonly string[]): AsyncGenerator<readonly Row[]> {
    const wanted = ids && new Set(ids.flatMap((id) => [id, this.ownPrefix + id]));
    return this.#pages(({ id }) => wanted?.has(id) ?? true);
  }

  rowsWith(field: string, values: readonly Json[]): AsyncGenerator<readonly Row[]> {
    return this.#pages(({ fields }) => values.includes(fields.get(field)!));
  }

  async *#pages(isWanted: (row: Row) => boolean): AsyncGenerator<readonly Row[]> {
    const rows = [...this.#rows.values()].filter(isWanted);
    for (let at = 0; at < rows.length; at += PAGE_ROW_COUNT) {
      const page = rows.slice(at, at + PAGE_ROW_COUNT);
      this.sentCount += page.length;
      yield page;
    }
  }

  async columns(): Promise<ReadonlyMap<string, readonly string[]>> {
    if (this.shape !== "table") return new Map([["value", ["string"]]]);
    const kinds = new Map(this.order.map((name) => [name, new Set<string>()]));
    for (const { fields } of this.#rows.values())
      for (const [name, value] of fields)
        kinds.set(name, new Set(kinds.get(name)).add(Array.isArray(value) ? "set" : typeof value));
    return new Map(Array.from(kinds, ([name, each]) => [name, [...each]]));
  }

  async rememberColumns(names: readonly string[]): Promise<void> {
    this.order = names;
  }

  async markKeys(): Promise<readonly Uint8Array[]> {
    return [new TextEncoder().encode(this.name.padEnd(32))];
  }

  async isCutOff(): Promise<boolean> {
    return false;
  }

  /** It refuses the value "refused". */
  async check(changes: readonly Change[]): Promise<Checked> {
    const refused = changes.filter(({ set }) => set.values().some((value) => value === "refused"));
    const revived = changes.map(({ id }) => id).filter((id) => this.#deleted.has(id));
    const faults = refused.map(({ line }) => ({ line: line!, text: "the store refuses it" }));
    return { faults, revivedCount: revived.length, revived, lostFields: [] };
  }

  async *write(changes: readonly Change[]): AsyncGenerator<Written> {
    for (const [at, change] of changes.entries()) {
      if (at >= this.failsAfter) throw new Error("interrupted");
      const isOvertaken = this.#rows.get(change.id)?.version !== change.before?.version;
      if (!isOvertaken) this.#apply(change);
      yield isOvertaken ? { done: [], overtaken: [change] } : { done: [change], overtaken: [] };
    }
  }

  #apply({ kind, id: given, set, unset }: Change): void {
    const prefixed = given.startsWith(this.ownPrefix) ? given : this.ownPrefix + given;
    const id = this.shape === "log" ? `entry${this.#rows.size}` : prefixed;
    if (kind === "delete") this.delete(id);
    else this.put({ id, ...Object.fromEntries([...set, ...unset.map((name) => [name, undefined])]) });
  }
}

/** Leaves out the counts that are zero. */
export function countsOf({ counts }: Pick<Plan, "counts">): object {
  return Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0));
}
