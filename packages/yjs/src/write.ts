/** The writes of commands. */
import { LatticeError, type CommandContext } from "@lattice/store";
import * as Y from "yjs";
import type { DocumentOp } from "./gen/lattice/yjs/v1/yjs.ts";
import { openDocument } from "./open-document.ts";
import { opsOf } from "./parts.ts";
import { decodeUpdate, fits } from "./update.ts";

type Context = CommandContext<DocumentOp>;

/** Writes even if nothing is new: the reply promises that the update is on disk, and its first copy may not be yet. */
export async function push(context: Context, name: string, bytes: Uint8Array): Promise<void> {
  const { doc } = openDocument(context, name).parsed;
  const update = decodeUpdate(bytes);
  if (update === undefined) throw damaged();
  if (!fits(update, doc)) {
    throw new LatticeError(
      "failed-precondition",
      `the update builds on edits that "${name}" does not have: push those with it`,
    );
  }
  await submit(context, { name, update: Y.diffUpdate(bytes, Y.encodeStateVector(doc)) });
  const { parsed } = openDocument(context, name);
  const isTaken = update.structs.every(({ id, length }) => id.clock + length <= Y.getState(parsed.doc.store, id.client));
  // The update is on disk already, and the next one tries the snapshot again.
  if (parsed.isSnapshotDue) await compact(context, name).catch(() => undefined);
  if (!isTaken) throw damaged();
}

export async function compact(context: Context, name: string): Promise<void> {
  const { parsed, cutCount, openGroups } = openDocument(context, name);
  const update = parsed.snapshot();
  if (update === undefined)
    throw new LatticeError("failed-precondition", `Yjs cannot read a snapshot of "${name}", so its updates stay`);
  await submit(context, { name, update, snapshot: { cutCount, keptGroups: openGroups } });
}

/** Submits all parts before the first `await`, so that they have seen the same writes. */
async function submit(context: Context, whole: DocumentOp): Promise<void> {
  await Promise.all(opsOf(whole).map(async (op) => context.submit(op)));
}

function damaged(): LatticeError {
  return new LatticeError("invalid-argument", "the update is damaged: push what Y.encodeStateAsUpdate returns");
}
