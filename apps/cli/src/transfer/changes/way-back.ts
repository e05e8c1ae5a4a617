/** Says how to take an import back, or why that is not possible. */
import { durationText } from "@lattice/model";
import { pastedCommand } from "../../line/pasted-command.ts";
import type { ImportJob } from "../import-job.ts";
import type { StoreCalls } from "../store-calls.ts";

/** Returns the command that takes the import back, if there is one. `what` names the import, or its part, in the note. */
export async function tellWayBack(
  { context, report }: ImportJob,
  calls: StoreCalls,
  what: string,
): Promise<string | undefined> {
  const way = await calls.writes.wayBack(await context.client(), calls.id);
  if (way.kind === "revert") {
    const command = pastedCommand(context, ["store", "revert", ...way.writes], calls.id);
    const limit = way.windowMs === undefined ? "" : ` within ${durationText(way.windowMs)}`;
    // `report.note` would escape the backslashes of a path, and put the file's name first.
    context.output.note(`to take ${what} back${limit}, run: ${command}`);
    return command;
  }
  const cause =
    way.kind === "short-window"
      ? `the store keeps its history for only ${durationText(way.windowMs)}`
      : "the running node or the store's type cannot revert writes";
  report.warn(`this import has replaced data, and cannot be taken back, because ${cause}`);
  return undefined;
}
