/** The engine of an ordered type. Its state is always that of applying all writes in the order of their ids. */
import { LatticeError } from "@lattice/model";
import type { StateTx } from "../../state.ts";
import type { EngineOptions } from "../engine-options.ts";
import { decodeOp, engineOf, isFence, TABLE, type Engine } from "../engine.ts";
import { rulesOf, schemaOf } from "../versions.ts";
import { BEFORE, BY_PERSON, encodeEntry, entryOf, OPS, REFUSED, REPLAY, type Entry } from "./journal.ts";
import { portableSchema, portableState } from "./portable.ts";
import { reducerOn } from "./reduce.ts";
import { encodeRefusal, refusalsIn, refusedTable } from "./refusals.ts";
import { replayFrom, settle } from "./replay.ts";

const UNSUPPORTED = {
  window: "a late write needs all that follow it",
  tracksSeen: "apply sees all writes with a lower id",
  applyCut: "a cut write is left out of the order",
  convertRow: "its state is always rebuilt from the writes",
};

export type Unsupported = keyof typeof UNSUPPORTED;

export function orderedEngineOf(definition: EngineOptions): Engine {
  for (const [name, why] of Object.entries(UNSUPPORTED))
    if ((Reflect.get(definition, name) ?? false) !== false)
      throw new LatticeError(
        "invalid-argument",
        `${definition.type}: an ordered type cannot have ${name}, because ${why}: remove it`,
      );
  const options = portableRules(definition);
  return {
    rules: options,
    hooks: {
      tables: [TABLE, OPS, BEFORE, REFUSED, BY_PERSON, REPLAY],
      tracksPeople: true,
      apply(tx, op) {
        const rules = rulesOf(options, op.schema);
        if (isFence(rules, op.payload)) return [];
        // No place in the order would make an invalid operation count, so it becomes poison.
        decodeOp(rules, op.payload);
        const entry = entryOf(op, rules);
        if (op.isFinal === true) applyFinal(tx, options, entry);
        else {
          tx.table(OPS).put(op.id, encodeEntry(entry));
          replayFrom(tx, op.id);
        }
        return [true];
      },
      undo(tx, { id }) {
        if (tx.table(OPS).delete(id)) replayFrom(tx, id);
      },
      ordering: {
        settle: (tx, onFault, budget) => settle(tx, options, { onFault, budget }),
        isRefused: (read, id) => read.table(REFUSED).has(id),
        refusedCount: (read) => read.table(REFUSED).count(),
      },
    },
    tryOut: engineOf(options).tryOut,
    refusals: (read, filter) => refusalsIn(read, filter, options),
  };
}

function portableRules(definition: EngineOptions): EngineOptions {
  return {
    type: definition.type,
    op: portableSchema(definition.op),
    apply: (state, op, write) => definition.apply(portableState(state), op, write),
    tracksPeople: true,
    schema: schemaOf(definition),
    earlier: definition.earlier && portableRules(definition.earlier),
  };
}

/** It is never replayed, so only a refusal needs a record. */
function applyFinal(tx: StateTx, options: EngineOptions, entry: Entry): void {
  const { reason } = reducerOn(tx.table(TABLE), options)(entry);
  if (reason === undefined) return;
  tx.table(OPS).put(entry.id, encodeEntry(entry));
  refusedTable(tx).put(entry.id, encodeRefusal(entry, reason));
}
