/**
 * Defines the store type `core:rows`: tables of rows that any writer can change at any time, also offline. This file
 * only connects the hooks of a store type and the methods of rows.proto to the code in the folders beside it.
 *
 * Each field and each element of a set is one of kvstore's multi-value registers, which keep all concurrent writes.
 * Each rich text is a document of `lattice:yjs`. The tables' fields and their types are known only to the app, so
 * `apply` checks only names, sizes and JSON.
 *
 * There is no hook `undo`, because a snapshot of a rich text deletes the updates that it replaces, and so cannot be
 * taken back. If a revocation cuts writes that are applied, the node rebuilds the state.
 */
import { registerTables } from "@lattice/kvstore/internal";
import { retryableImport } from "@lattice/model";
import { defineStore, type Effect, type StoreType } from "@lattice/store";
import { CUTS, updateIds, UPDATES } from "@lattice/yjs/internal";
import {
  commandWithCircles,
  loadCircles,
  onlyInOwnCircles,
  openingStoredNames,
  queryWithCircles,
  streamWithCircles,
} from "./circles/seam.ts";
import { follow } from "./follow/follow.ts";
import { RowsClient } from "./gen/lattice/rows/v1/rows.client.ts";
import { RowsOp, RowsOp1, type RowWrite } from "./gen/lattice/rows/v1/rows.ts";
import { attach, insert, remove, restore, update } from "./methods/commands.ts";
import { explain } from "./methods/explain.ts";
import { conflicts, count, countRelated, download, fields, get, list, tables } from "./methods/queries.ts";
import { withTypedTableName } from "./methods/table-names.ts";
import { watch } from "./methods/watch.ts";
import { isCircleTable } from "./names.ts";
import { followOrphans } from "./parents/orphans.ts";
import { deleteHidden, trash } from "./parents/trash.ts";
import { followPresence, setPresence } from "./presence.ts";
import { notRecreated, recreate } from "./recreate.ts";
import { mayWriteRow, shownName } from "./rules.ts";
import { apply, applyCut, filesOfOp, namesFile, replaceIds } from "./state/apply.ts";
import { convertRow, isObsolete, RECORD_LAYOUT } from "./state/cells.ts";
import { indexes } from "./state/fill-indexes.ts";
import { filesInState } from "./state/indexes.ts";
import { CELLS, SEEN_FIELD } from "./state/keys.ts";
import { loadedEditing, loadEditing } from "./text/load-editing.ts";
import { followTotals } from "./totals/follow-totals.ts";
import { inOrder } from "./write/when-linked.ts";
import { write } from "./write/write.ts";
import { ROWS_TYPE } from "./type-name.ts";

/**
 * Schema 2 adds write rules to the ops, and stores each row as one record. Release 0.3 knows only schema 1, whose state
 * has an entry for each register. Ops without rules keep schema 1, so nodes of 0.3 can take part in a store until it is
 * upgraded. The *layout* is the version of the state's format, and follows the schema of the store.
 */
const RULES_SCHEMA = 2;

// Most pages never import, export, restore, revert, erase, list activity or ask what is new. So that code is
// loaded on first use.
const importLoad = retryableImport(() => import("./methods/load.ts"));
const importInsertMany = retryableImport(() => import("./write/insert-many.ts"));
const importDump = retryableImport(() => import("./methods/dump.ts"));
const importPast = retryableImport(() => import("./write/past.ts"));
const importErasure = retryableImport(() => import("./write/prepare-erasure.ts"));
const importMove = retryableImport(() => import("./write/move-rows.ts"));
const importActivity = retryableImport(() => import("./activity/activity.ts"));
const importChanges = retryableImport(() => import("./news/changes.ts"));
const importUnread = retryableImport(() => import("./news/follow-unread.ts"));

const writeAnywhere = commandWithCircles("write", write);
const followAnywhere = streamWithCircles("follow", follow);

export const rows: StoreType<RowsClient> = defineStore({
  type: ROWS_TYPE,
  schema: RULES_SCHEMA,
  schemaOf: ({ hasRules }) => (hasRules ? RULES_SCHEMA : 1),
  layoutOf: (schema) => (schema < RULES_SCHEMA ? 1 : RECORD_LAYOUT),
  service: RowsClient,
  payload: RowsOp,
  // An author could set `hasRules` in an op of schema 1, and release 0.3 would not see it. All nodes must read an op
  // alike, so they decode that schema with a message that lacks the field.
  payloadOf: (schema) => (schema < RULES_SCHEMA ? RowsOp1 : RowsOp),
  // These are tables of the state, and not those of an app: the registers, and the updates and cut updates of rich
  // texts.
  tables: [...registerTables(CELLS), UPDATES, CUTS],
  indexes,
  files: { inOp: namesFile, ofOp: filesOfOp, inState: filesInState },

  // A snapshot of a rich text replaces the updates that its author had seen. To show that, its op lists the latest
  // write of each author. No other op needs this list, so `asksSeen` spares them its size. `idsInState` names the
  // writes that a snapshot may ask about.
  tracksSeen: true,
  asksSeen: (op) => op.rows.some(({ texts }) => texts.some(({ snapshot }) => snapshot !== undefined)),
  idsInState: updateIds,

  isObsolete,
  convertRow,
  beforeErasure: async (context) => (await importErasure()).prepareErasure(context),
  // An op that breaks the write rule of any of its tables is cut as a whole, and goes to `applyCut`.
  allows: (op) => op.payload.rows.every((row) => mayWriteRow(row, op)),
  apply,
  applyCut,
  replaceIds,
  // `recreate` copies rich texts and is synchronous, so Yjs must be loaded before it.
  beforeRecreate: loadEditing,
  recreate,
  notRecreated,
  loadMove: async () => (await Promise.all([importMove(), loadEditing()]))[0].moveRows,
  loadSealedValues: async () => (await loadCircles()).sealedValuesOf,
  describe,
  past: {
    async *restore(context, task) {
      yield* (await importPast()).restorePast(context, task);
    },
    async *revert(context, task) {
      yield* (await importPast()).revertPast(context, task);
    },
  },

  // The methods for people take a table's name as they type it, such as `posts@author`. Those for apps take the stored
  // name. The others without the wrapper, such as `count` and `tables`, convert names themselves if they need to.
  commands: {
    insert: withTypedTableName(insert),
    update: withTypedTableName(update),
    delete: withTypedTableName(onlyInOwnCircles(remove)),
    restore: withTypedTableName(onlyInOwnCircles(restore)),
    attach: withTypedTableName(attach),
    load: withTypedTableName(async (context, request) => (await importLoad()).load(context, request)),
    write: writeAnywhere,
    // The API documents two names each for `write` and `follow`.
    writeRelated: writeAnywhere,
    insertMany: async (context, request) =>
      (await importInsertMany()).insertMany(context, request, writeAnywhere),
    deleteHidden: commandWithCircles("deleteHidden", deleteHidden),
    clearCircle: async (context, request) => (await loadCircles()).clearCircle(context, request),
    // The methods for rich texts load Yjs on first use. Even an `await` for loaded code would let a later call write
    // first, so a push avoids it once Yjs is loaded. `setCursor` and `followText` write nothing, and can always wait.
    pushText: (context, request) =>
      inOrder(context, async () => (loadedEditing() ?? (await loadEditing())).pushText(context, request)),
  },
  queries: {
    tables,
    fields: withTypedTableName(fields),
    download: withTypedTableName(download),
    dump: withTypedTableName(
      openingStoredNames(
        queryWithCircles("dump", async (context, request) => (await importDump()).dump(context, request)),
      ),
    ),
    list: withTypedTableName(openingStoredNames(list)),
    get: withTypedTableName(openingStoredNames(get)),
    count: queryWithCircles("count", count),
    countRelated: queryWithCircles("countRelated", countRelated),
    conflicts: withTypedTableName(conflicts),
    trash: queryWithCircles("trash", trash),
    // Presence and cursors are not written to the log. So setting them is a query, which readers may call too.
    setPresence,
    activity: queryWithCircles("activity", async (context, request) =>
      (await importActivity()).activity(context, request),
    ),
    setCursor: async (context, request) => (await loadEditing()).setCursor(context, request),
  },
  streams: {
    watch: withTypedTableName(watch),
    follow: followAnywhere,
    followRelated: followAnywhere,
    followOrphans: streamWithCircles("followOrphans", followOrphans),
    followPresence,
    followTotals: streamWithCircles("followTotals", followTotals),
    changes: withTypedTableName(
      streamWithCircles("changes", async function* (context, request, signal) {
        yield* (await importChanges()).changes(context, request, signal);
      }),
    ),
    followUnread: streamWithCircles("followUnread", async function* (context, request, signal) {
      yield* (await importUnread()).followUnread(context, request, signal);
    }),
    async *followAccess(context, request, signal) {
      yield* (await loadCircles()).followAccess(context, request, signal);
    },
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
    const name = `${shownName(row.table)}/${row.id}`;
    // The id of a circle, with which the names of its tables start, would tell a reader nothing.
    const subject = isCircleTable(row.table) ? `${name.slice(name.indexOf(":") + 1)} in a circle` : name;
    const parts = action === "changed" ? writtenFields(row) : [];
    return parts.length > 0 ? { action, subject, parts } : { action, subject };
  });
}

/**
 * `supersedes` lists the earlier writes that this one replaces. A deletion without any leaves the row as it is, and
 * only removes deleted data before an erasure. Only an insertion has a `birth`.
 */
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
