/**
 * Keeps `store restore` and `store revert` away from a hidden row whose deleted parent they do not bring back. A write
 * would turn that row into an orphan, and without one it would pass for restored. Core; no I/O.
 */
import type { StateReader } from "@lattice/store";
import type { Relation } from "../gen/lattice/rows/v1/rows.ts";
import { parentsOf } from "../parents/hidden-rows.ts";
import { hidingParentOf, storedRelations } from "../parents/stored-relations.ts";
import { rowKey, type RowName } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import type { Outcome } from "./past-sealer.ts";
import type { RowDraft } from "./row-draft.ts";
import type { Context } from "./submit.ts";

type Plan = Outcome & { readonly draft: RowDraft };

export class LeftHidden {
  readonly #context: Context;
  readonly #past: StateReader;
  readonly #covers: (row: RowName) => boolean;
  readonly #relationsByTable = new Map<string, readonly Relation[]>();

  /** `covers` says whether the task gives a row its state in the `past`. */
  constructor(context: Context, past: StateReader, covers: (row: RowName) => boolean) {
    this.#context = context;
    this.#past = past;
    this.#covers = covers;
  }

  /** Returns the plan, or one that writes nothing and reports the row. */
  checked(plan: Plan): Plan {
    const { draft, item, write } = plan;
    const parent = draft.exists && draft.stored.exists ? this.#deletedParentOf(draft.stored) : undefined;
    if (item === undefined || parent === undefined) return plan;
    const wasHiddenThen = !new StoredRow(this.#past, parent).exists;
    if (wasHiddenThen && write === undefined) return plan;
    if (hidingParentOf(this.#context, draft.stored) === undefined) return plan;
    return { draft, item: { subject: item.subject, action: "unchanged", isHidden: true }, write: undefined };
  }

  /** Looks among the ancestors that the row will have after the task, for a deleted one that the task leaves out. */
  #deletedParentOf(row: RowName): RowName | undefined {
    const { read } = this.#context;
    if (!this.#relationsByTable.has(row.table))
      this.#relationsByTable.set(row.table, storedRelations(read, { table: row.table }));
    const relations = this.#relationsByTable.get(row.table)!;
    if (relations.length === 0) return undefined;

    // The loop also visits what it adds to the map, and so walks up through all ancestors, each once.
    const reached = new Map([[rowKey(row), row]]);
    for (const name of reached.values()) {
      const isCovered = this.#covers(name);
      const stored = new StoredRow(isCovered ? this.#past : read, name);
      if (!isCovered && !stored.exists && stored.existence !== undefined) return name;
      for (const parent of parentsOf(stored, name.table, relations)) reached.set(rowKey(parent), parent);
    }
    return undefined;
  }
}
