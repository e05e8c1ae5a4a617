/** Says how to take an import back, or why that is not possible. */
import { durationText } from "@lattice/model";
import type { Context } from "../../line/context.ts";
import { pastedCommand } from "../../line/pasted-command.ts";
import type { ImportReport } from "./import-report.ts";
import type { OpenStore } from "./open-store.ts";

/** Returns the command that takes the import back, if there is one. `what` names the import, or its part, in the note. */
export async function tellWayBack(
  context: Context,
  { store, report, what }: { store: OpenStore; report: ImportReport; what: string },
): Promise<string | undefined> {
  const way = await store.calls.writes.wayBack(await context.client(), store.id);
  if (way.kind === "revert") {
    const command = pastedCommand(context, ["store", "revert", ...way.writes], store.id);
    const limit = way.windowMs === undefined ? "" : ` within ${durationText(way.windowMs)}`;
    // A note of the report would put the file's name first.
    context.output.note(`to take ${what} back${limit}, run: ${command}`);
    return command;
  }
  const cause =
    way.kind === "short-window"
      ? `the store keeps its history for only ${durationText(way.windowMs)}`
      : "the running node or the store's type cannot revert writes";
  report.warn(`this import cannot be taken back, because ${cause}`);
  return undefined;
}
