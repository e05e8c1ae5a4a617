/** Turns drafts into one write. */
import { bytesKey, ID_BYTES, LatticeError } from "@lattice/model";
import type { CommandContext } from "@lattice/store";
import type { CellWrite, FileField, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { WRITE_BYTES_MAX } from "../limits.ts";
import { forbiddenText, hasRule, mayWriteRow } from "../rules.ts";
import type { RowName } from "../state/keys.ts";
import type { RowDraft } from "./row-draft.ts";
import { byteCount } from "../utf8.ts";

export type Context = CommandContext<RowsOp>;

/** Covers the tags, lengths and numbers of a message. */
const FRAME_BYTES = 16;
const FILE_BYTES = 128;

/**
 * Submits the drafts that `plan` makes, and returns them. If they name files, it first gets their content onto this node, and
 * then plans again, because others may have written meanwhile.
 */
export async function submitDrafts(
  context: Context,
  plan: () => readonly RowDraft[],
): Promise<readonly RowDraft[]> {
  const held = new Set<string>();
  const keyOf = ({ size, hash }: FileField): string => bytesKey(hash) + size;
  for (;;) {
    const drafts = plan();
    const rows = drafts.flatMap((draft) => draft.write() ?? []);
    checkSize(rows);
    for (const row of rows) assertAllowed(context, row);
    let hasWaited = false;
    for (const [draft, files] of drafts.map((each) => [each, each.newFiles()] as const)) {
      for (const file of files) {
        if (context.holdFile === undefined || held.has(keyOf(file))) continue;
        if (!(await context.holdFile(file))) throw missing(draft, file);
        held.add(keyOf(file));
        hasWaited = true;
      }
    }
    if (hasWaited) continue;
    if (rows.length > 0) await context.submit(opOf(rows));
    return drafts;
  }
}

export function opOf(rows: RowWrite[]): RowsOp {
  return rows.some(hasRule) ? { rows, hasRules: true } : { rows };
}

/** Every node would cut the write. A reader gets the error of its role later. */
export function assertAllowed({ role, author, person = author }: Context, row: RowName, advice = ""): void {
  if (role !== "reader" && !mayWriteRow(row, { role, people: [person] }))
    throw new LatticeError("permission-denied", forbiddenText(row) + advice);
}

export function checkSize(rows: readonly RowWrite[]): void {
  const bytes = rows.reduce((sum, row) => sum + rowBytes(row), 0);
  if (bytes > WRITE_BYTES_MAX)
    throw new LatticeError(
      "too-large",
      `the write has about ${bytes} bytes; at most ${WRITE_BYTES_MAX} are allowed: split it`,
    );
}

/** An upper bound for the encoded size. */
export function rowBytes({ table, id, supersedes, birth, cells, texts }: RowWrite): number {
  let bytes =
    2 * FRAME_BYTES +
    byteCount(table) +
    byteCount(id) +
    idBytes(supersedes) +
    idBytes(birth?.supersedes ?? []);
  for (const cell of cells) bytes += cellBytes(cell);
  for (const { field, update, snapshot } of texts)
    bytes += FILE_BYTES + byteCount(field) + update.length + idBytes(snapshot?.keptGroups ?? []);
  return bytes;
}

export function cellBytes({ field, element, value, file, supersedes }: CellWrite): number {
  const fileBytes = file === undefined ? 0 : FILE_BYTES + byteCount(file.name + file.type);
  return (
    FRAME_BYTES + byteCount(field) + byteCount(element) + byteCount(value) + fileBytes + idBytes(supersedes)
  );
}

function idBytes({ length }: readonly Uint8Array[]): number {
  return length * (ID_BYTES + 2);
}

function missing({ label }: RowDraft, { field }: FileField): LatticeError {
  return new LatticeError(
    "unavailable",
    `nothing written: the file "${field}" of ${label} is neither on this node nor with a member that is online: try again when one that has it is online, upload it again, or unset the field`,
  );
}
