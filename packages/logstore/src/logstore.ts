/**
 * `core:logstore`: an append-only log with many writers.
 *
 * Entries are sorted by time and author, so all nodes show the same order. An entry that was written offline can
 * therefore appear before ones that a reader has already seen.
 */
import { defineStore } from "@lattice/store";
import { applyAppend, ENTRIES, recreate, undoAppend } from "./entries.ts";
import { follow } from "./follow.ts";
import { LogStoreClient } from "./gen/lattice/logstore/v1/logstore.client.ts";
import { LogOp } from "./gen/lattice/logstore/v1/logstore.ts";
import { append, count, read } from "./read-entries.ts";

export const logstore = defineStore({
  type: "core:logstore",
  schema: 1,
  service: LogStoreClient,
  payload: LogOp,
  tables: [ENTRIES],
  apply: applyAppend,
  undo: undoAppend,
  recreate,
  describe: ({ content }) => [{ action: "appended", subject: content }],
  commands: { append },
  queries: { read, count },
  streams: { follow },
});
