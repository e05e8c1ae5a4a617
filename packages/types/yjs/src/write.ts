/** The writes of commands. */
import { LatticeError, type CommandContext } from "@lattice/store";
import * as Y from "yjs";
import type { DocumentOp } from "./gen/lattice/yjs/v1/yjs.ts";
import { openDocument, type OpenDocument } from "./open-document.ts";
import { opsOf } from "./parts.ts";
import { decodeUpdate, fits } from "./update.ts";

type Context = CommandContext<DocumentOp>;

/** Writes even if nothing is new: the reply promises that the update is on disk, and its first copy may not be yet. */
export async function push(context: Context, name: string, bytes: Uint8Array): Promise<void> {
  const document = openDocument(context, name);
  const { doc, isSnapshotDue } = document.parsed;
  const update = decodeUpdate(bytes);
  if (update === undefined) throw damaged();
  if (!fits(update, doc)) {
    throw new LatticeError(
      "conflict",
      `the update builds on edits that "${name}" does not have: push those with it`,
    );
  }
  const news = { name, update: Y.diffUpdate(bytes, Y.encodeStateVector(doc)) };
  const snapshot = isSnapshotDue ? snapshotOf(document, name) : undefined;
  await submit(context, snapshot === undefined ? [news] : [snapshot, news]);
  // Some damage shows only when Yjs applies the update.
  if (openDocument(context, name).parsed.wasBrokenBy(news.update)) throw damaged();
}

export async function compact(context: Context, name: string): Promise<void> {
  await submit(context, [wholeSnapshot(openDocument(context, name), name)]);
}

export function wholeSnapshot(document: OpenDocument, name: string): DocumentOp {
  const snapshot = snapshotOf(document, name);
  if (snapshot !== undefined) return snapshot;
  throw new LatticeError(
    "failed-precondition",
    `Yjs cannot read a snapshot of "${name}", so its updates stay`,
  );
}

function snapshotOf({ parsed, cutCount, openGroups }: OpenDocument, name: string): DocumentOp | undefined {
  const update = parsed.snapshot();
  return update && { name, update, snapshot: { cutCount, keptGroups: openGroups } };
}

/** Submits all before the first `await`: a snapshot must see no write that it does not contain. */
async function submit(context: Context, wholes: readonly DocumentOp[]): Promise<void> {
  await Promise.all(wholes.flatMap(opsOf).map(async (op) => context.submit(op)));
}

function damaged(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    "the update is damaged: push what Y.encodeStateAsUpdate returns",
  );
}
