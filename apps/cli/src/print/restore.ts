/** Formats what a restore has changed, or would change. */
import { counted } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Output } from "../terminal/output.ts";
import { alignRows } from "./table.ts";
import { bytesText } from "./value.ts";

type Reply = daemon.RestoreStoreReply;

const VERBS: Readonly<Record<string, string>> = { added: "add", changed: "change", deleted: "delete" };

export function restoreLines(
  reply: Reply,
  { atMs, isDone, output }: { atMs: number; isDone: boolean; output: Output },
): string[] {
  const { changes, missingFiles, unchangedCount } = reply;
  const keyText = (key: Uint8Array): string => bytesText(key, { ...output, inline: true });
  const rows = [
    ...changes.map(({ action, subject, hadConflict }) => [
      isDone ? action : (VERBS[action] ?? action),
      keyText(subject) + (hadConflict ? "  (had a conflict; gets the value that was shown)" : ""),
    ]),
    ...missingFiles.map((subject) => [
      isDone ? "skipped" : "skip",
      `${keyText(subject)}  (its file is not available)`,
    ]),
  ];
  const changeCount = reply.addedCount + reply.changedCount + reply.deletedCount;
  const moreCount = changeCount + reply.missingFileCount - rows.length;
  const done =
    changeCount === 0 ? "nothing to restore" : `${isDone ? "" : "would "}${countsText(reply, { isDone })}`;
  return [
    ...alignRows(rows),
    ...(moreCount > 0 ? [`and ${moreCount} more`] : []),
    `${new Date(atMs).toISOString()}: ${done}; ${counted(unchangedCount, "key is", "keys are")} the same`,
  ];
}

/** Such as "add 1 key, delete 2 keys". */
export function countsText(reply: Reply, { isDone }: { isDone: boolean }): string {
  return Object.entries({ added: reply.addedCount, changed: reply.changedCount, deleted: reply.deletedCount })
    .filter(([, count]) => count > 0)
    .map(([action, count]) => `${isDone ? action : VERBS[action]} ${counted(count, "key")}`)
    .join(", ");
}

export function missingFilesText({ missingFileCount }: Reply): string {
  return `${counted(missingFileCount, "key")} cannot be restored, because neither this node nor a member that is online has the file: try again when one that has it is online`;
}
