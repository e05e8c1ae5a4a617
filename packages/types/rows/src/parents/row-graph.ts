/**
 * Decides which rows deleted parents hide. It keeps the rows of all related tables in memory, each linked to its
 * parents. A *relation* says that a field of one table holds the id of a parent in another. Core; no I/O.
 *
 * A deleted row hides each child whose latest writes the deleting device had seen. The same delete also hides the
 * children of a hidden row, if it had seen theirs. A row that is not hidden is an *orphan* if a parent is hidden or
 * does not exist, or if it is its own ancestor. The rows below an orphan stay visible with it.
 *
 * The work is lazy, and is done in parts so that the caller can pause:
 *
 *   1. Scan the tables once, and link their rows.
 *   2. Read again the rows that writes have touched since.
 *   3. Walk down from the missing parents, and add the cycles. The result is kept until step 2 finds a change that
 *      concerns it.
 *
 * After a start, the saved result stands in for all three steps, until a write may have changed it or a caller needs
 * the children of a row.
 */
import type { StateRange, StateReader } from "@lattice/store";
import type { Relation } from "../gen/lattice/rows/v1/rows.ts";
import { TURN_COST_MAX } from "../limits.ts";
import { compareValues } from "../query.ts";
import { rangeUnder, type RowName } from "../state/keys.ts";
import { scanBatch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { Cycles } from "./cycles.ts";
import { hiddenOf, parentsOf, type Hidden } from "./hidden-rows.ts";
import { SavedHidden } from "./saved-hidden.ts";
import { hasSeen, writesOf, type Mark, type Writes } from "./seen.ts";

/** One of the latest writes to a row, named by its device, sequence number and time. */
export interface RowTip extends Mark {
  readonly row: RowName;
}

/** A row in the graph. There is one object for each name, so sets and maps can compare them by identity. */
interface Vertex extends RowName {
  exists: boolean;
  /** Empty if the row does not exist. */
  parents: Vertex[];
  /** The rows that exist and name this one as a parent. Most rows have none, so the set is created on demand. */
  children: Set<Vertex> | undefined;
  /** Its latest writes, and what its delete has seen. They are read when they are first needed. */
  writes: Writes | undefined;
}

/** A stream whose caller has an older result than these cannot resume, and the caller loads its rows again. */
const RECENT_COUNT_MAX = 4;
/** Scanning and linking a batch of rows counts as this many times the work of the scan alone. */
const LINK_COST_FACTOR = 2;

export class RowGraph {
  readonly relations: readonly Relation[];
  readonly #read: StateReader;
  /**
   * By table and id. It has exactly the tables that the relations name. A vertex is never removed, even if its row is
   * deleted.
   */
  readonly #vertices = new Map<string, Map<string, Vertex>>();
  /** The rows that have children, but are deleted or were never written. */
  readonly #missingParents = new Set<Vertex>();
  readonly #cycles = new Cycles<Vertex>();
  /** The keys that step 1 has yet to scan. */
  readonly #unscanned: StateRange[];
  /** The rows that step 2 has yet to read. */
  readonly #touched = new Set<Vertex>();
  /** The result of step 3, while it is valid. */
  #hidden: Hidden | undefined;
  /** Until step 1 begins, the result from the disk. */
  #loaded: SavedHidden | undefined;
  /** The form in which the last result was saved. */
  #saved: SavedHidden | undefined;
  /** The work of the present call. At `TURN_COST_MAX`, it is time for a pause. */
  #cost = 0;
  /** The last results, oldest first. A stream that resumes looks here for the one that its caller has. */
  readonly recent: Hidden[] = [];

  constructor(read: StateReader, relations: readonly Relation[], loaded?: SavedHidden) {
    this.#loaded = loaded;
    if (loaded !== undefined) this.recent.push(loaded.hidden);
    this.#read = read;
    this.relations = relations;
    for (const { table, parent } of relations) {
      this.#vertices.set(parent, new Map());
      this.#vertices.set(table, new Map());
    }
    this.#unscanned = Array.from(this.#vertices.keys(), rangeUnder);
  }

  /** Notes that a write has changed a row. */
  touch(name: RowName): void {
    if (this.#vertices.has(name.table)) this.#touched.add(this.#vertex(name));
  }

  /** Returns undefined when it is time for a pause. The next call goes on. */
  hidden(): Hidden | undefined {
    if (this.#loaded !== undefined) {
      const isCurrent = this.#loaded.outlasts(this.#touched, this.#read, this.relations);
      if (isCurrent === undefined) return undefined;
      if (isCurrent) return this.#loaded.hidden;
    }
    const isLinked = this.linkSome();
    if (!isLinked) return undefined;
    const haveCyclesChanged = this.#cycles.update();
    if (haveCyclesChanged) this.#hidden = undefined;
    this.#hidden ??= this.#findHidden();
    return this.#hidden;
  }

  /** Like `hidden`, for a caller that cannot pause. */
  hiddenAtOnce(): Hidden {
    for (;;) {
      const hidden = this.hidden();
      if (hidden !== undefined) return hidden;
    }
  }

  /** Returns the last result, if it is still right for all rows but the touched ones. */
  toSave(): { saved: SavedHidden; touched: ReadonlySet<RowName> } | undefined {
    if (this.#hidden !== undefined && this.#cycles.update()) this.#hidden = undefined;
    if (this.#saved?.hidden !== this.#hidden)
      this.#saved = this.#hidden && new SavedHidden(this.#hidden, this.#missingParents);
    const saved = this.#loaded ?? this.#saved;
    return saved && { saved, touched: this.#touched };
  }

  /**
   * Returns the latest writes of all rows below this one, which a delete of it notes as seen. It does not pause,
   * because no other write may come between planning the delete and submitting it. So call `linkSome` first.
   */
  tipsBelow(name: RowName): RowTip[] {
    // The loop also visits what it adds to the set, so it finds each descendant once, even in a cycle.
    const descendants = new Set(this.#currentChildren(name));
    for (const { children = [] } of descendants) for (const child of children) descendants.add(child);
    return [...descendants].flatMap((row) => this.#writesOf(row).tips.map((tip) => ({ ...tip, row })));
  }

  /** Like `tipsBelow`, it does not pause. */
  childrenOf(name: RowName): RowName[] {
    return [...this.#currentChildren(name)];
  }

  #currentChildren({ table, id }: RowName): Iterable<Vertex> {
    while (this.#unscanned.length > 0 || this.#touched.size > 0) this.linkSome();
    return this.#vertices.get(table)?.get(id)?.children ?? [];
  }

  /** Steps 1 and 2. Returns false if it has stopped for a pause. */
  linkSome(): boolean {
    this.#loaded = undefined;
    this.#cost = 0;
    while (this.#unscanned.length > 0) {
      const batch = scanBatch(this.#read, this.#unscanned.pop()!);
      for (const row of batch.rows) if (row.exists) this.#link(this.#vertex(row), row);
      if (batch.rest !== undefined) this.#unscanned.push(batch.rest);
      this.#cost += LINK_COST_FACTOR * batch.cost;
      if (this.#cost > TURN_COST_MAX) return false;
    }
    for (const vertex of this.#touched) {
      this.#link(vertex, this.#readRow(vertex));
      this.#touched.delete(vertex);
      if (this.#cost > TURN_COST_MAX) return false;
    }
    return true;
  }

  /**
   * Brings a vertex up to date with its row. The result is outdated if step 3 visits the vertex in either its old or
   * its new state. So the same test comes before and after the change.
   */
  #link(vertex: Vertex, row: Pick<StoredRow, "exists" | "value">): void {
    if (this.#concernsResult(vertex)) this.#hidden = undefined;

    const formerParents = vertex.parents;
    vertex.exists = row.exists;
    vertex.writes = undefined;
    vertex.parents = parentsOf(row, vertex.table, this.relations).map((name) => this.#vertex(name));

    const hasMoved =
      vertex.parents.length !== formerParents.length ||
      vertex.parents.some((each, at) => each !== formerParents[at]);
    if (hasMoved) this.#cycles.noteMove(vertex);

    for (const parent of formerParents) parent.children!.delete(vertex);
    for (const parent of vertex.parents) {
      parent.children ??= new Set();
      parent.children.add(vertex);
    }
    for (const each of [vertex, ...formerParents, ...vertex.parents]) {
      if (!each.exists && each.children?.size) this.#missingParents.add(each);
      else this.#missingParents.delete(each);
    }

    if (this.#concernsResult(vertex)) this.#hidden = undefined;
  }

  /** Whether step 3 visits a vertex: it is a missing parent, is in a cycle, or has a missing or hidden parent. */
  #concernsResult(vertex: Vertex): boolean {
    if (this.#hidden === undefined) return false;
    if (this.#missingParents.has(vertex) || this.#cycles.has(vertex)) return true;
    const { rows } = this.#hidden;
    return vertex.parents.some((each) => !each.exists || rows.has(each));
  }

  /**
   * Step 3. Returns undefined when it is time for a pause. The next call starts again, but gets further, because only
   * reading counts as work, and the vertices keep what was read.
   */
  #findHidden(): Hidden | undefined {
    const rows = new Set<Vertex>();
    // Each row whose latest writes a delete has not seen, with the missing parent from which the walk came.
    const missingParentByUnseenRow = new Map<Vertex, Vertex>();
    // An orphan can be below several missing parents. Sorting makes every node report the same one.
    for (const missing of [...this.#missingParents].sort(compareNames)) {
      // The loop also visits what it adds to the set.
      const reached = new Set(missing.children);
      for (const vertex of reached) {
        if (hasSeen(this.#writesOf(missing), this.#writesOf(vertex))) {
          rows.add(vertex);
          for (const child of vertex.children ?? []) reached.add(child);
        } else missingParentByUnseenRow.set(vertex, missing);
        if (this.#cost > TURN_COST_MAX) return undefined;
      }
    }

    // The later entry wins, so a row of a cycle that has also lost a parent is reported with that one.
    const hidden = resultOf(rows, new Map([...this.#cycles.without(rows), ...missingParentByUnseenRow]));
    this.recent.push(hidden);
    if (this.recent.length > RECENT_COUNT_MAX) this.recent.shift();
    return hidden;
  }

  #writesOf(vertex: Vertex): Writes {
    vertex.writes ??= writesOf(this.#read, this.#readRow(vertex));
    return vertex.writes;
  }

  #readRow(name: RowName): StoredRow {
    const row = new StoredRow(this.#read, name);
    this.#cost += row.cost;
    return row;
  }

  /**
   * Returns the vertex of a row, or creates it. A new one counts as missing until `#link` finds its row, and stays so
   * for a parent that was never written.
   */
  #vertex({ table, id }: RowName): Vertex {
    const byId = this.#vertices.get(table)!;
    if (!byId.has(id))
      byId.set(id, { table, id, exists: false, parents: [], children: undefined, writes: undefined });
    return byId.get(id)!;
  }
}

function resultOf(rows: ReadonlySet<Vertex>, parentByLostRow: ReadonlyMap<Vertex, Vertex>): Hidden {
  // A row that one delete has not seen may still be hidden by another. It is then not an orphan.
  const lostAndVisible = [...parentByLostRow].filter(([row]) => !rows.has(row));
  const orphans = new Map(lostAndVisible.sort(([a], [b]) => compareNames(a, b)));
  return hiddenOf(rows, orphans);
}

function compareNames(a: RowName, b: RowName): number {
  return compareValues(a.table, b.table) || compareValues(a.id, b.id);
}
