/** The calls `undo` and `redo` and the value `history`, for some tables of a team. */
import { checkCalls, type CallRules } from "@lattice/model";
import type { Live } from "@lattice/store/live";
import { invalid } from "../schema/table-schema.ts";
import { sourceOfTable } from "../tables/table-source.ts";
import type { UndoState } from "./undo-history.ts";
import type { Writer } from "./writer.ts";

/** The undo of some tables. A team is the one of its own tables. The functions need no `this`. */
export interface UndoScope {
  /**
   * Takes back the last step that this tab has made in the tables: a write of rows, a transaction, or typing without a
   * pause, also in a rich text. It spares what others have written since, and deletes no row with the work of another
   * member or tab. Resolves to whether there was a step.
   */
  readonly undo: () => Promise<boolean>;
  /** Repeats the step that `undo` has last taken back. Resolves to whether there was one. */
  readonly redo: () => Promise<boolean>;
  /** Whether there is something to undo or redo, and what. */
  readonly history: Live<UndoState>;
}

const RULES: CallRules<UndoScope> = { rejecting: { undo: [], redo: [] }, throwing: {} };

/** Returns `team.undoScope`. `live` makes a value that is computed again when the writer reports a change. */
export function undoScopesOf(
  writer: Writer,
  live: (compute: () => UndoState) => Live<UndoState>,
): (tables: object) => UndoScope {
  const scopeByKey = new Map<string, UndoScope>();
  const newScope = (names: ReadonlySet<string>): UndoScope => {
    const scope: UndoScope = {
      undo: () => writer.move("undo", names),
      redo: () => writer.move("redo", names),
      history: live(() => writer.history.stateOf(names)),
    };
    return Object.freeze(checkCalls("", scope, RULES));
  };

  return (tables) => {
    const names = Object.values(tables).map((table) => storedNameOf(table, writer));
    const key = JSON.stringify(names.sort());
    if (!scopeByKey.has(key)) scopeByKey.set(key, newScope(new Set(names)));
    return scopeByKey.get(key)!;
  };
}

function storedNameOf(table: unknown, writer: Writer): string {
  const source = sourceOfTable(table);
  if (source?.writer === writer) return source.schema.storedName;
  throw invalid("undoScope takes only tables of this team and of its circles, such as [team.tables.issues]");
}
