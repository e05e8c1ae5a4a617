/** Before an erasure, replaces the updates that may still contain deleted text. */
import type { CommandContext, StateReader } from "@lattice/store";
import * as Y from "yjs";
import type { DocumentOp } from "./gen/lattice/yjs/v1/yjs.ts";
import { readDocument } from "./open-document.ts";
import { joinParts, opsOf } from "./parts.ts";
import { CUTS, namesFrom, rowsOf, UPDATES } from "./rows.ts";
import { wholeSnapshot } from "./write.ts";

const EMPTY = Y.encodeStateAsUpdate(new Y.Doc());

export async function forgetDeletedText(context: CommandContext<DocumentOp>): Promise<void> {
  for (const name of namesFrom(context.read, new Uint8Array())) {
    await Promise.all(withoutDeletedText(context.read, name).map(async (op) => context.submit(op)));
    await context.pause?.();
  }
}

/** The caller must submit these at once, like every snapshot. */
export function withoutDeletedText(read: StateReader, name: string): DocumentOp[] {
  return onlySnapshotOf(read, name) === undefined ? opsOf(wholeSnapshot(readDocument(read, name), name)) : [];
}

/** The same for a document that nobody needs any more. */
export function withoutAnyText(read: StateReader, name: string): DocumentOp[] {
  if (onlySnapshotOf(read, name)?.length === EMPTY.length) return [];
  const cutCount = rowsOf(read.table(CUTS), name).length;
  return [{ name, update: EMPTY, snapshot: { cutCount, keptGroups: [] } }];
}

function onlySnapshotOf(read: StateReader, name: string): Uint8Array | undefined {
  const { updates, openGroups } = joinParts(
    rowsOf(read.table(UPDATES), name).map((row) => ({ ...row, isCut: false })),
  );
  return updates.length === 1 && openGroups.length === 0 && updates[0]!.isSnapshot
    ? updates[0]!.update
    : undefined;
}
