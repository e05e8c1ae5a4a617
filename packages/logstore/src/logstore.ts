/**
 * `core:logstore`: an append-only log with many writers.
 *
 * Entries are sorted by time and author, so all nodes show the same order. An entry that was written offline can
 * therefore appear before ones that a reader has already seen.
 */
import { defineStore, type Op, type StateTx } from "@lattice/store";
import { changes } from "./changes.ts";
import { applyAppend, ENTRIES, recreate, undoAppend, type Entry } from "./entries.ts";
import { follow } from "./follow.ts";
import { LogStoreClient } from "./gen/lattice/logstore/v1/logstore.client.ts";
import { LogOp, LogOp1 } from "./gen/lattice/logstore/v1/logstore.ts";
import { append, count } from "./read-entries.ts";
import { read } from "./read.ts";
import { applyRule, isObsolete, retain, retention, ruleText, undoRule, warnOfRule } from "./retention.ts";

/** Code of schema 1 would take a rule for an empty entry. */
const RULE_SCHEMA = 2;

export const logstore = defineStore({
  type: "core:logstore",
  schema: RULE_SCHEMA,
  // The id of a derived child follows from this, so it must stay. Other new stores start at the newest schema.
  firstSchema: 1,
  schemaOf: (op) => (op.keep === undefined ? 1 : RULE_SCHEMA),
  service: LogStoreClient,
  payload: LogOp,
  payloadOf: (schema) => (schema < RULE_SCHEMA ? LogOp1 : LogOp),
  tables: [ENTRIES],
  apply: (tx: StateTx, op: Op<LogOp>): readonly Entry[] =>
    op.payload.keep === undefined ? applyAppend(tx, op) : applyRule(tx, op),
  undo: (tx, op) => (op.payload.keep === undefined ? undoAppend(tx, op) : undoRule(tx, op)),
  isObsolete,
  recreate(state, warn) {
    warnOfRule(state, warn);
    return recreate(state);
  },
  describe: (op) => [
    op.keep === undefined
      ? { action: "appended", subject: op.content }
      : { action: "set the log to keep", subject: ruleText(op.keep) },
  ],
  commands: { append, retain },
  queries: { read, count, retention },
  streams: { follow, changes },
});
