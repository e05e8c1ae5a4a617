/**
 * Defines the store type `core:rows`: tables of rows that any writer can change at any time, also offline. This file only connects
 * the hooks of a store type and the methods of rows.proto to the code in the folders beside it.
 *
 * Each field and each element of a set is one of kvstore's multi-value registers, and each rich text is a document of
 * `lattice:yjs`. The tables' fields and their types are known only to the app, so `apply` checks only names, sizes and JSON.
 *
 * There is no `undo`, because a snapshot of a rich text cannot be taken back. After a revocation, the node rebuilds the state.
 */
import { registerTables } from "@lattice/kvstore/internal";
import { defineStore, type Effect, type StoreType } from "@lattice/store";
import { CUTS, updateIds, UPDATES } from "@lattice/yjs/internal";
import { activity } from "./activity/activity.ts";
import { follow } from "./follow/follow.ts";
import { RowsClient } from "./gen/lattice/rows/v1/rows.client.ts";
import { RowsOp, RowsOp1, type RowWrite } from "./gen/lattice/rows/v1/rows.ts";
import { attach, insert, remove, restore, update } from "./methods/commands.ts";
import { dump } from "./methods/dump.ts";
import { explain } from "./methods/explain.ts";
import { load } from "./methods/load.ts";
import { conflicts, count, countRelated, download, fields, get, list, tables } from "./methods/queries.ts";
import { withTypedTableName } from "./methods/table-names.ts";
import { watch } from "./methods/watch.ts";
import { followOrphans } from "./parents/orphans.ts";
import { deleteHidden, trash } from "./parents/trash.ts";
import { followPresence, setPresence } from "./presence.ts";
import { recreate } from "./recreate.ts";
import { mayWriteRow, shownName } from "./rules.ts";
import { apply, applyCut, namesFile, replaceIds } from "./state/apply.ts";
import { convertRow, isObsolete, RECORD_LAYOUT } from "./state/cells.ts";
import { indexes } from "./state/fill-indexes.ts";
import { filesInState } from "./state/indexes.ts";
import { CELLS, SEEN_FIELD } from "./state/keys.ts";
import { loadedEditing, loadEditing } from "./text/load-editing.ts";
import { followTotals } from "./totals/follow-totals.ts";
import { prepareErasure } from "./write/prepare-erasure.ts";
import { restoreRows } from "./write/restore-rows.ts";
import { write } from "./write/write.ts";
import { ROWS_TYPE } from "./type-name.ts";

/**
 * Schema 2 adds write rules to the ops, and stores each row as one record. Release 0.3 knows only schema 1, whose state has an
 * entry for each register. Ops without rules keep schema 1, so that release can share a store until that is upgraded.
 */
const RULES_SCHEMA = 2;

export const rows: StoreType<RowsClient> = defineStore({
  type: ROWS_TYPE,
  schema: RULES_SCHEMA,
  schemaOf: ({ hasRules }) => (hasRules ? RULES_SCHEMA : 1),
  layoutOf: (schema) => (schema < RULES_SCHEMA ? 1 : RECORD_LAYOUT),
  service: RowsClient,
  payload: RowsOp,
  // Release 0.3 does not see the field `hasRules`, so no node may see it in an op of schema 1.
  payloadOf: (schema) => (schema < RULES_SCHEMA ? RowsOp1 : RowsOp),
  tables: [...registerTables(CELLS), UPDATES, CUTS],
  indexes,
  files: { inOp: namesFile, inState: filesInState },

  // A snapshot of a rich text replaces the updates that its author had seen. Nothing else asks what a write had seen.
  tracksSeen: true,
  asksSeen: (op) => op.rows.some(({ texts }) => texts.some(({ snapshot }) => snapshot !== undefined)),
  idsInState: updateIds,

  isObsolete,
  convertRow,
  beforeErasure: prepareErasure,
  allows: (op) => op.payload.rows.every((row) => mayWriteRow(row, op)),
  apply,
  applyCut,
  replaceIds,
  beforeRecreate: loadEditing,
  recreate,
  describe,
  past: { restore: restoreRows },

  // The methods for people take a table's name as they type it, such as `posts@author`. Those for apps take the stored name.
  commands: {
    insert: withTypedTableName(insert),
    update: withTypedTableName(update),
    delete: withTypedTableName(remove),
    restore: withTypedTableName(restore),
    attach: withTypedTableName(attach),
    load: withTypedTableName(load),
    write,
    // Release 0.4 would ignore the `relations` of a request. It lacks the methods named "…Related", so it refuses those instead.
    writeRelated: write,
    deleteHidden,
    // The methods for rich texts load Yjs on first use. Once it is loaded, a push does not wait, so no write comes before it.
    pushText: async (context, request) =>
      await (loadedEditing() ?? (await loadEditing())).pushText(context, request),
  },
  queries: {
    tables,
    fields: withTypedTableName(fields),
    download: withTypedTableName(download),
    dump: withTypedTableName(dump),
    list: withTypedTableName(list),
    get: withTypedTableName(get),
    count,
    countRelated,
    conflicts: withTypedTableName(conflicts),
    trash,
    // Presence and cursors are not written to the log. So setting them is a query, which readers may call too.
    setPresence,
    activity,
    setCursor: async (context, request) => (await loadEditing()).setCursor(context, request),
  },
  streams: {
    watch: withTypedTableName(watch),
    follow,
    followRelated: follow,
    followOrphans,
    followPresence,
    followTotals,
    async *followText(context, request, signal) {
      yield* (await loadEditing()).followText(context, request, signal);
    },
  },
  explain,
});

/** Says what a write does, for a node's list of activity. For a changed row, `parts` has the fields. */
function describe({ rows }: RowsOp): Effect[] {
  return rows.map((row) => {
    const action = actionOf(row);
    const subject = `${shownName(row.table)}/${row.id}`;
    const parts = action === "changed" ? writtenFields(row) : [];
    return parts.length > 0 ? { action, subject, parts } : { action, subject };
  });
}

/** A deletion that replaces no earlier write only prepares an erasure. Only an insertion has a `birth`. */
function actionOf({ isDeleted, birth, supersedes }: RowWrite): string {
  if (isDeleted) return supersedes.length > 0 ? "deleted" : "compacted";
  return birth === undefined ? "changed" : "added";
}

/** Leaves out the internal set in which a delete notes the child rows that it has seen. */
function writtenFields({ cells, texts }: RowWrite): string[] {
  const names = new Set([...cells, ...texts].map(({ field }) => field));
  names.delete(SEEN_FIELD);
  return [...names];
}
