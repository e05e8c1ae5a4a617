/** Adds up what the batches of an import do to a table. The store plans a dry run like a real one, so both count alike. */
import { excerptsOf } from "@lattice/model/internal/excerpts";
import { LISTED_COUNT_MAX } from "@lattice/rpc/internal/importing";
import { isField, type StoredRow } from "../tables/row-lines.ts";
import type { Change, ImportChanges } from "./import-changes.ts";
import { Revivals, type RevivedRows } from "./revivals.ts";

/** As in rows.proto. A store type of your own may give only the counts. */
export interface LoadReply {
  readonly inserted: number;
  readonly updated: number;
  readonly shown?: {
    readonly inserted: readonly LoadedRow[];
    readonly updated: readonly LoadedRow[];
    readonly revived?: RevivedRows;
  };
  readonly skipped?: { readonly ids: readonly string[] };
}

interface LoadedRow {
  readonly id: string;
  readonly fields: readonly { readonly name: string; readonly before: string; readonly after: string }[];
  readonly moreFieldCount: number;
}

export class RowChanges implements ImportChanges {
  readonly counts = { added: 0, changed: 0, deleted: 0, unchanged: 0, conflicting: 0 };
  readonly listed: Change[] = [];
  readonly revivals = new Revivals();

  addLoaded({ inserted, updated, shown, skipped }: LoadReply): void {
    this.counts.conflicting += skipped?.ids.length ?? 0;
    if (shown?.revived !== undefined) this.revivals.add(shown.revived);
    const added = shown?.inserted.map((row) => ({
      ...loadedChange(row),
      remark: shown.revived?.ids.includes(row.id) ? "was deleted" : undefined,
    }));
    this.#add("added", inserted, added ?? []);
    this.#add("changed", updated, shown?.updated.map(loadedChange) ?? []);
  }

  /** Some lines are not even sent to the store, so the unchanged rows are all that remain of the file. */
  countUnsent({ lineCount, conflictingCount }: { lineCount: number; conflictingCount: number }): void {
    const { counts } = this;
    counts.conflicting += conflictingCount;
    counts.unchanged = lineCount - counts.added - counts.changed - counts.conflicting;
  }

  /** `firstRows` are those to list. */
  addDeleted(count: number, firstRows: readonly StoredRow[]): void {
    this.#add("deleted", count, firstRows.map(deletedChange));
  }

  #add(action: Change["action"], count: number, changes: readonly Omit<Change, "action">[]): void {
    const room = Math.max(0, LISTED_COUNT_MAX - this.counts[action]);
    for (const change of changes.slice(0, room)) this.listed.push({ action, ...change });
    this.counts[action] += count;
  }
}

function loadedChange({ id, fields, moreFieldCount }: LoadedRow): Omit<Change, "action"> {
  const values = fields.map(({ name, before, after }) => ({
    field: name,
    before: before || undefined,
    after: after || undefined,
  }));
  return { subject: id, values, moreCount: moreFieldCount };
}

function deletedChange(row: StoredRow): Omit<Change, "action"> {
  const fields = Object.keys(row).filter(isField);
  const values = fields
    .slice(0, LISTED_COUNT_MAX)
    .map((field) => ({ field, before: excerptsOf(JSON.stringify(row[field]), "").before, after: undefined }));
  return { subject: row["id"] as string, values, moreCount: fields.length - values.length };
}
