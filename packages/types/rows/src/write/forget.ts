/** Before an erasure, empties the deleted rows, and drops what the rich texts keep of deleted words. */
import { LatticeError } from "@lattice/model";
import { namesFrom, type DocumentOp } from "@lattice/yjs/internal";
import type { RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { WRITE_BYTES_MAX } from "../limits.ts";
import type { RowName } from "../state/keys.ts";
import { allRows } from "../state/stored-row.ts";
import { generationOf, hasTexts, textWriteOf } from "../text/document-name.ts";
import { loadEditing } from "../text/load-editing.ts";
import { RowDraft } from "./row-draft.ts";
import { rowBytes, type Context } from "./submit.ts";

const STEP_ROW_COUNT = 200;

export async function forget(context: Context): Promise<void> {
  let step: RowName[] = [];
  for (const row of allRows(context.read)) {
    if (step.push(row) < STEP_ROW_COUNT) continue;
    await emptyDeleted(context, step);
    step = [];
  }
  await emptyDeleted(context, step);
  if (hasTexts(context.read)) await forgetTexts(context);
}

/** Plans and submits at once, so that no other write comes between. */
async function emptyDeleted(context: Context, rows: readonly RowName[]): Promise<void> {
  const drafts = rows.map((row) => new RowDraft(context.read, row)).filter(({ exists }) => !exists);
  const cropped = drafts.find(({ stored }) => stored.isCropped);
  if (cropped !== undefined)
    throw new LatticeError(
      "too-large",
      `nothing erased: ${cropped.label} is deleted, and too large to empty: copy the store, which drops it`,
    );
  const writes = drafts.flatMap((draft) => draft.emptying() ?? []);
  await Promise.all(inBatches(writes).map(async (batch) => context.submit({ rows: batch })));
  await context.pause?.();
}

function inBatches(writes: readonly RowWrite[]): RowWrite[][] {
  const batches: RowWrite[][] = [];
  let bytes = Infinity;
  for (const write of writes) {
    bytes += rowBytes(write);
    if (bytes <= WRITE_BYTES_MAX) batches.at(-1)!.push(write);
    else {
      batches.push([write]);
      bytes = rowBytes(write);
    }
  }
  return batches;
}

async function forgetTexts(context: Context): Promise<void> {
  const { read } = context;
  const { withoutAnyText, withoutDeletedText } = await loadEditing();
  for (const name of namesFrom(read, new Uint8Array())) {
    const place = generationOf(name);
    const { stored } = new RowDraft(read, place);
    const isShown = stored.exists && stored.generation === place.generation;
    // Each op needs a new draft, so that it supersedes the one before.
    const submit = async (op: DocumentOp): Promise<unknown> => {
      const draft = new RowDraft(read, place);
      draft.addText(textWriteOf(op));
      return await context.submit({ rows: [(draft.exists ? draft.write() : draft.emptying())!] });
    };
    await Promise.all((isShown ? withoutDeletedText : withoutAnyText)(read, name).map(submit));
    await context.pause?.();
  }
}
