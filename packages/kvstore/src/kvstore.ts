/**
 * `core:kvstore`: keys and values that any writer can change at any time, also offline.
 *
 * A write names the writes of its key that it replaces. Concurrent writes do not name each other, so both stay, as a
 * conflict, and all nodes show the same one until somebody writes the key again. registers/registers.ts has the rules.
 */
import { registerIndexes } from "./registers/register-indexes.ts";
import { headFiles } from "./registers/head-files.ts";
import { obsoleteRegisterRows } from "./registers/obsolete-rows.ts";
import { readRegisters, registerTables } from "./registers/register-tables.ts";
import { retryableImport } from "@lattice/model";
import { defineStore } from "@lattice/store";
import { batch, put, remove, resolve } from "./commands.ts";
import { KvStoreClient } from "./gen/lattice/kvstore/v1/kvstore.client.ts";
import { KvOp, KvOp1 } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { deletePrefix } from "./delete-prefix.ts";
import { explain } from "./explain.ts";
import { history } from "./history.ts";
import { applyCutOp, applyOp, describeOp, KEYS, namesFile, replaceIds, undoOp } from "./kv-op.ts";
import { answer } from "./past/answer.ts";
import { restoreKeys } from "./past/restore-keys.ts";
import { conflicts, count, get, inspect, list, listKeys } from "./queries.ts";
import { getVersion, restore } from "./versions.ts";
import { recreate } from "./recreate.ts";
import { search } from "./search/search.ts";
import { watch } from "./watch/watch.ts";
import { KVSTORE_TYPE } from "./type-name.ts";

/** Release 0.1 knows only schema 1, and would take a file for an empty value. */
const FILES_SCHEMA = 2;

// Most pages never import, revert or move. So that code is loaded on first use.
const importCompare = retryableImport(() => import("./past/compare.ts"));
const importRevert = retryableImport(() => import("./past/revert-keys.ts"));
const importMove = retryableImport(() => import("./move/move-keys.ts"));

export const kvstore = defineStore({
  type: KVSTORE_TYPE,
  schema: FILES_SCHEMA,
  // The id of a derived child follows from this, so it must stay. Other new stores start at the newest schema.
  firstSchema: 1,
  schemaOf: (op) => (namesFile(op) ? FILES_SCHEMA : 1),
  service: KvStoreClient,
  payload: KvOp,
  payloadOf: (schema) => (schema < FILES_SCHEMA ? KvOp1 : KvOp),
  tables: registerTables(KEYS),
  indexes: registerIndexes(KEYS),
  files: {
    schema: FILES_SCHEMA,
    inOp: namesFile,
    ofOp: ({ writes }) => writes.flatMap(({ file, key }) => (file ? { ...file, name: key } : [])),
    inState: (read) => headFiles(readRegisters(read, KEYS).files),
  },
  replaceIds,
  recreate,
  loadMove: async () => (await importMove()).moveKeys,
  apply: applyOp,
  applyCut: applyCutOp,
  undo: undoOp,
  isObsolete: obsoleteRegisterRows(KEYS),
  commands: { put, delete: remove, deletePrefix, batch, restore, resolve },
  queries: {
    compare: async (context, request) => (await importCompare()).compare(context, request),
    get,
    getVersion,
    list,
    listKeys,
    search,
    count,
    conflicts,
    inspect,
    history,
  },
  streams: { watch },
  past: {
    answer,
    restore: restoreKeys,
    async *revert(context, task) {
      yield* (await importRevert()).revertKeys(context, task);
    },
  },
  explain,
  describe: describeOp,
});
