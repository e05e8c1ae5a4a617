/**
 * `core:rows`: tables of rows that any writer can change at any time, also offline.
 *
 * Each field and each element of a set is one of kvstore's registers (state/keys.ts), and each rich text is a document of
 * `lattice:yjs`. The schema lives in the app, so `apply` checks only names, sizes and JSON.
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

/** Release 0.3 knows only schema 1: no write rules, and an entry for each register. */
const RULES_SCHEMA = 2;

export const rows: StoreType<RowsClient> = defineStore({
  type: ROWS_TYPE,
  schema: RULES_SCHEMA,
  schemaOf: ({ hasRules }) => (hasRules ? RULES_SCHEMA : 1),
  layoutOf: (schema) => (schema < RULES_SCHEMA ? 1 : RECORD_LAYOUT),
  service: RowsClient,
  payload: RowsOp,
  payloadOf: (schema) => (schema < RULES_SCHEMA ? RowsOp1 : RowsOp),
  tables: [...registerTables(CELLS), UPDATES, CUTS],
  indexes,
  files: { inOp: namesFile, inState: filesInState },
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
  commands: {
    insert: withTypedTableName(insert),
    update: withTypedTableName(update),
    delete: withTypedTableName(remove),
    restore: withTypedTableName(restore),
    attach: withTypedTableName(attach),
    load: withTypedTableName(load),
    write,
    writeRelated: write,
    deleteHidden,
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

/** Says what a write does, for lists of activity. */
function describe({ rows }: RowsOp): Effect[] {
  return rows.map((row) => {
    const action = actionOf(row);
    const subject = `${shownName(row.table)}/${row.id}`;
    const parts =
      action === "changed"
        ? [...new Set([...row.cells, ...row.texts].map(({ field }) => field))].filter(
            (field) => field !== SEEN_FIELD,
          )
        : [];
    return parts.length > 0 ? { action, subject, parts } : { action, subject };
  });
}

function actionOf({ isDeleted, birth, supersedes }: RowWrite): string {
  if (isDeleted) return supersedes.length > 0 ? "deleted" : "compacted";
  return birth === undefined ? "changed" : "added";
}
