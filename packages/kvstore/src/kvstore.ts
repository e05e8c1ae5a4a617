import { registerIndexes } from "./registers/register-indexes.ts";
import { registerTables } from "./registers/register-tables.ts";
import { defineStore } from "@lattice/store";
import { batch, put, remove, resolve } from "./commands.ts";
import { KvStoreClient } from "./gen/lattice/kvstore/v1/kvstore.client.ts";
import { KvOp } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { explain } from "./explain.ts";
import { history } from "./history.ts";
import { applyCutOp, applyOp, KEYS, replaceIds, undoOp } from "./kv-op.ts";
import { conflicts, count, get, inspect, list } from "./queries.ts";
import { watch } from "./watch.ts";

export const kvstore = defineStore({
  type: "core:kvstore",
  schema: 1,
  service: KvStoreClient,
  payload: KvOp,
  tables: registerTables(KEYS),
  indexes: registerIndexes(KEYS),
  replaceIds,
  apply: applyOp,
  applyCut: applyCutOp,
  undo: undoOp,
  commands: { put, delete: remove, batch, resolve },
  queries: { get, list, count, conflicts, inspect, history },
  streams: { watch },
  explain,
});
