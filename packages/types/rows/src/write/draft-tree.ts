/**
 * The tree of parents and children as it will be after a write. It lays the write's *drafts*, which are rows in memory,
 * over the store's graph. A *relation* says that a field holds the id of a parent row. Core; no I/O.
 */
import type { Relation } from "../gen/lattice/rows/v1/rows.ts";
import { idProblem } from "../names.ts";
import { graphOf } from "../parents/hidden.ts";
import { isHidden } from "../parents/hidden-rows.ts";
import { isValue, valueOf } from "../state/content.ts";
import { rowKey, type RowName } from "../state/keys.ts";
import { RowDraft } from "./row-draft.ts";
import type { Context } from "./submit.ts";

export class DraftTree {
  readonly #context: Context;
  readonly #relations: readonly Relation[];
  readonly #drafts: ReadonlyMap<string, RowDraft>;
  /** The drafts by the `rowKey` of each of their parents. Only a write that asks for them pays for this. */
  #draftsByParent: Map<string, { readonly draft: RowDraft }[]> | undefined;

  /**
   * The drafts are by `rowKey`, and must be complete at the first call of `rowsBelow`. Without any, the tree is as
   * stored.
   */
  constructor(
    context: Context,
    relations: readonly Relation[],
    drafts: ReadonlyMap<string, RowDraft> = new Map(),
  ) {
    this.#context = context;
    this.#relations = relations;
    this.#drafts = drafts;
  }

  canHaveChildren({ table }: RowName): boolean {
    return this.#relations.some(({ parent }) => parent === table);
  }

  /** A deleted row links to no parent, as for readers. */
  parentsOf(draft: RowDraft): RowName[] {
    return this.#relations.flatMap(({ table, field, parent }) => {
      if (!draft.exists || table !== draft.stored.table) return [];
      const content = draft.content(field);
      // The field can have any content. Only a valid id names a parent.
      const id = isValue(content) ? valueOf(content) : undefined;
      return typeof id === "string" && idProblem(id) === undefined ? { table: parent, id } : [];
    });
  }

  /**
   * Returns the deleted row above a hidden one, which an edit would bring back as an orphan. There is none if the drafts
   * restore that parent, or move the row away from it.
   */
  hidingParentOf(draft: RowDraft): RowName | undefined {
    if (!draft.exists || !draft.stored.exists) return undefined;
    // The loop also visits what it adds to the map, and so walks up through all ancestors, each once.
    const ancestors = new Map([[rowKey(draft.stored), draft]]);
    for (const ancestor of ancestors.values()) {
      // The graph may need a scan, so only a row below a deleted one asks it.
      if (ancestor.isDeleted) {
        const hidden = graphOf(this.#context, this.#relations).hiddenAtOnce();
        return isHidden(hidden, draft.stored) ? ancestor.stored : undefined;
      }
      for (const parent of this.parentsOf(ancestor)) {
        const key = rowKey(parent);
        if (!ancestors.has(key))
          ancestors.set(key, this.#drafts.get(key) ?? new RowDraft(this.#context.read, parent));
      }
    }
    return undefined;
  }

  /** Returns the rows on all levels below this one. */
  rowsBelow(top: RowName): RowDraft[] {
    const found = new Map(this.#childrenOf(top));
    // The loop also visits what it adds to the map, so it finds each row once, even in a cycle.
    for (const { stored } of found.values())
      for (const [key, child] of this.#childrenOf(stored)) found.set(key, child);
    return [...found.values()];
  }

  #childrenOf(parent: RowName): [key: string, child: RowDraft][] {
    this.#draftsByParent ??= Map.groupBy(
      [...this.#drafts.values()].flatMap((draft) => this.parentsOf(draft).map((name) => ({ draft, name }))),
      ({ name }) => rowKey(name),
    );
    const drafted = this.#draftsByParent.get(rowKey(parent))?.map(({ draft }) => draft) ?? [];
    const untouched = graphOf(this.#context, this.#relations)
      .childrenOf(parent)
      .filter((name) => !this.#drafts.has(rowKey(name)))
      .map((name) => new RowDraft(this.#context.read, name));
    return [...drafted, ...untouched].map((child) => [rowKey(child.stored), child]);
  }
}
