/**
 * The rows of related tables, each linked to its parents. It is kept in memory, like a table's index. Core; no I/O.
 *
 * A deleted row hides each child that it has seen, and so on below each row that it hides. A row that is not hidden is an
 * *orphan* if a parent is hidden or does not exist. The rows below an orphan stay with it.
 */
import { sha256, utf8 } from "@lattice/model";
import type { StateRange, StateReader } from "@lattice/store";
import type { Relation } from "../gen/lattice/rows/v1/rows.ts";
import { TURN_COST_MAX } from "../limits.ts";
import { idProblem } from "../names.ts";
import { compareValues } from "../query.ts";
import { rangeUnder, rowKey, type RowName } from "../state/keys.ts";
import { scanBatch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { hasSeen, writesOf, type Mark, type Writes } from "./seen.ts";

/** It stays the same object until a write touches a row in it, or adds one. */
export interface Hidden {
  /** Each comes after the row through which it is hidden. */
  readonly rows: ReadonlySet<RowName>;
  /** The same rows, by table. */
  readonly ids: ReadonlyMap<string, ReadonlySet<string>>;
  readonly digest: Uint8Array;
  /** Each with the row above it that does not exist. */
  readonly orphans: ReadonlyMap<RowName, RowName>;
}

interface Vertex extends RowName {
  exists: boolean;
  parents: Vertex[];
  /** Only rows that exist. */
  children: Set<Vertex> | undefined;
  /** Read when they are first needed. */
  writes: Writes | undefined;
}

const RECENT_COUNT_MAX = 4;

export class RowGraph {
  readonly #read: StateReader;
  readonly #relations: readonly Relation[];
  /** By table and id. */
  readonly #vertices = new Map<string, Map<string, Vertex>>();
  /** The rows that have children, but do not exist. */
  readonly #roots = new Set<Vertex>();
  readonly #touched = new Set<Vertex>();
  readonly #unread: StateRange[];
  #hidden: Hidden | undefined;
  #cost = 0;
  /** The last results, from which a stream can continue. */
  readonly recent: Hidden[] = [];

  constructor(read: StateReader, relations: readonly Relation[]) {
    this.#read = read;
    this.#relations = relations;
    for (const { table, parent } of relations) this.#vertices.set(parent, new Map()).set(table, new Map());
    this.#unread = Array.from(this.#vertices.keys(), rangeUnder);
  }

  touch(name: RowName): void {
    if (this.#vertices.has(name.table)) this.#touched.add(this.#vertex(name));
  }

  /** Returns undefined when it is time for a pause. The next call goes on. */
  hidden(): Hidden | undefined {
    return this.#readSome() ? (this.#hidden ??= this.#judge()) : undefined;
  }

  /** Of all rows below this one. It does not pause. */
  tipsBelow(name: RowName): (Mark & { readonly row: RowName })[] {
    while (this.#unread.length + this.#touched.size > 0) this.#readSome();
    const found = new Set(this.#vertices.get(name.table)?.get(name.id)?.children);
    for (const { children = [] } of found) for (const child of children) found.add(child);
    return [...found].flatMap((row) => this.#writesOf(row).tips.map((tip) => ({ ...tip, row })));
  }

  /** Returns whether all rows are linked. */
  #readSome(): boolean {
    for (this.#cost = 0; this.#unread.length > 0;) {
      const batch = scanBatch(this.#read, this.#unread.pop()!);
      for (const row of batch.rows) if (row.exists) this.#link(this.#vertex(row), row);
      if (batch.rest !== undefined) this.#unread.push(batch.rest);
      if ((this.#cost += 2 * batch.cost) > TURN_COST_MAX) return false;
    }
    for (const vertex of this.#touched) {
      this.#link(vertex, this.#stored(vertex));
      this.#touched.delete(vertex);
      if (this.#cost > TURN_COST_MAX) return false;
    }
    return true;
  }

  #link(vertex: Vertex, row: Pick<StoredRow, "exists" | "value">): void {
    if (this.#matters(vertex)) this.#hidden = undefined;
    const former = vertex.parents;
    vertex.exists = row.exists;
    vertex.writes = undefined;
    vertex.parents = this.#relations.flatMap(({ table, field, parent }) => {
      const id = vertex.exists && table === vertex.table ? row.value(field) : undefined;
      return typeof id === "string" && idProblem(id) === undefined ? this.#vertex({ table: parent, id }) : [];
    });
    for (const parent of former) parent.children!.delete(vertex);
    for (const parent of vertex.parents) (parent.children ??= new Set()).add(vertex);
    for (const each of [vertex, ...former, ...vertex.parents])
      this.#roots[!each.exists && each.children?.size ? "add" : "delete"](each);
    if (this.#matters(vertex)) this.#hidden = undefined;
  }

  #matters(vertex: Vertex): boolean {
    const rows = this.#hidden?.rows;
    return (
      rows !== undefined &&
      (this.#roots.has(vertex) || vertex.parents.some((each) => !each.exists || rows.has(each)))
    );
  }

  #judge(): Hidden | undefined {
    const rows = new Set<Vertex>();
    const unseen = new Map<Vertex, Vertex>();
    for (const root of [...this.#roots].sort(compareNames)) {
      const reached = new Set(root.children);
      for (const vertex of reached) {
        if (hasSeen(this.#writesOf(root), this.#writesOf(vertex))) {
          rows.add(vertex);
          for (const child of vertex.children ?? []) reached.add(child);
        } else unseen.set(vertex, root);
        if (this.#cost > TURN_COST_MAX) return undefined;
      }
    }
    const ids = new Map<string, Set<string>>();
    for (const { table, id } of rows) ids.set(table, (ids.get(table) ?? new Set<string>()).add(id));
    const orphans = new Map(
      [...unseen].filter(([row]) => !rows.has(row)).sort(([a], [b]) => compareNames(a, b)),
    );
    const hidden = { rows, ids, orphans, digest: sha256(utf8(Array.from(rows, rowKey).sort().join("\0"))) };
    if (this.recent.push(hidden) > RECENT_COUNT_MAX) this.recent.shift();
    return hidden;
  }

  #writesOf(vertex: Vertex): Writes {
    return (vertex.writes ??= writesOf(this.#read, this.#stored(vertex)));
  }

  #stored(name: RowName): StoredRow {
    const row = new StoredRow(this.#read, name);
    this.#cost += row.cost;
    return row;
  }

  #vertex({ table, id }: RowName): Vertex {
    const byId = this.#vertices.get(table)!;
    if (!byId.has(id))
      byId.set(id, { table, id, exists: false, parents: [], children: undefined, writes: undefined });
    return byId.get(id)!;
  }
}

function compareNames(a: RowName, b: RowName): number {
  return compareValues(a.table, b.table) || compareValues(a.id, b.id);
}
