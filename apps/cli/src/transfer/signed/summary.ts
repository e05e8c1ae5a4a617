/** Prints the result for one signed export (.lattice), after its import or its dry run. */
import { counted } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../../line/context.ts";
import { escapeText } from "../../print/text.ts";
import { idOf, type Verified } from "./verified-files.ts";

/** Prints `text` for people. With `--json`, it prints the same fields as an import of JSON Lines or CSV. */
export function showResult(
  { output }: Context,
  { file, header }: Verified,
  result: { text: string; newCount: number },
): void {
  if (!output.json) return output.line(escapeText(result.text));
  // No write is ever skipped as invalid, because a damaged file fails as a whole.
  const counts = { total_count: countOf(header), written_count: result.newCount, invalid_count: 0 };
  output.document({ file: file.path, format: "lattice", store: idOf(header.stores[0]!), ...counts });
}

/** Returns a text such as "12 writes and 1 snapshot of notes and 2 child stores". */
export function contentOf(header: daemon.ExportHeader): string {
  const [top, ...children] = header.stores;
  const below = children.length === 0 ? "" : ` and ${counted(children.length, "child store")}`;
  // Only a store that prunes has a `window`, and `partCount` is 0 if the file has no snapshot of it.
  const snapshotCount = header.stores.filter(({ window }) => (window?.partCount ?? 0) > 0).length;
  const snapshots = snapshotCount === 0 ? "" : ` and ${counted(snapshotCount, "snapshot")}`;
  // The export of an encrypted store has no name.
  return `${counted(countOf(header), "write")}${snapshots} of ${top!.name || idOf(top!)}${below}`;
}

function countOf({ stores }: daemon.ExportHeader): number {
  return stores.reduce((sum, { intentionCount }) => sum + Number(intentionCount), 0);
}
