import type { UndoStep } from "@lattice/app";
import { useLive, useTeam } from "@lattice/react";
import { app } from "./app.ts";

const NOUNS: Record<string, string> = { columns: "column", issues: "issue", comments: "comment" };

/** The team's undo covers the board and its issues. Chats and private notes are outside it. */
export function Undo() {
  const team = useTeam(app);
  const { nextUndo, nextRedo } = useLive(team.history);
  return (
    <>
      <button disabled={!nextUndo} onClick={() => void team.undo()}>
        Undo {nextUndo && nameOf(nextUndo)}
      </button>
      <button disabled={!nextRedo} onClick={() => void team.redo()}>
        Redo {nextRedo && nameOf(nextRedo)}
      </button>
    </>
  );
}

function nameOf({ action, table, fields }: UndoStep): string {
  if (table === "votes") return "vote";
  if (action === "insert" || action === "upsert") return `new ${NOUNS[table]}`;
  if (action !== "update") return action;
  return fields.includes("column") || fields.includes("rank") ? "move" : (fields[0] ?? "change");
}
