/**
 * The last step of a command that changes rows: it turns the command's drafts into one op, checks that, and submits it.
 * A *draft* is a row with the changes that the command wants.
 *
 * An op lists the earlier writes that it replaces, and others can write during each `await`. So no `await` may come
 * between making the drafts and submitting them.
 */
import { bytesKey, ID_BYTES, LatticeError } from "@lattice/model";
import type { CommandContext } from "@lattice/store";
import type { CellWrite, FileField, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { WRITE_BYTES_MAX } from "../limits.ts";
import { isCircleTable, notForCirclesError } from "../names.ts";
import { forbiddenText, hasRule, mayEditInCircle, mayWriteRow, notOwnText } from "../rules.ts";
import { NO_ELEMENT, SEEN_FIELD } from "../state/keys.ts";
import type { RowReader } from "../state/lens.ts";
import { byteCount, byteCountMax } from "../utf8.ts";
import type { RowDraft } from "./row-draft.ts";

export interface Context extends CommandContext<RowsOp> {
  readonly read: RowReader;
  /** Only with circles, whose `submit` seals the values. Undefined if it has their keys now. */
  readonly whenSealable?: (rows: readonly RowWrite[]) => Promise<unknown> | undefined;
}

/** An upper bound for the tags, lengths and numbers of a small protobuf message. */
const MESSAGE_OVERHEAD_BYTES = 16;
/** The same for a file without its name and type, and for an edit of a rich text without its update. */
const LARGE_MESSAGE_OVERHEAD_BYTES = 128;
/** The id of a write in a list, with its tag and length. */
const LISTED_ID_BYTES = ID_BYTES + 2;

/**
 * Submits the drafts that `plan` makes, and returns them. If they name files, it first gets their content onto this
 * node, and then calls `plan` again, because others may have written meanwhile. It submits as soon as a plan names no
 * file that it has yet to get.
 */
export async function submitDrafts(
  context: Context,
  plan: () => readonly RowDraft[],
): Promise<readonly RowDraft[]> {
  const heldFiles = new Set<string>();
  for (;;) {
    const drafts = plan();
    const rows = drafts.flatMap((draft) => draft.write() ?? []);
    checkSize(rows);
    for (const row of rows) assertAllowed(context, row);

    let isPlanOutdated = false;
    const needed = drafts.flatMap((draft) => draft.newFiles().map((file) => ({ draft, file })));
    for (const { draft, file } of needed) {
      // A request can give the same hash with different sizes, and each pair needs its own check. So the key has both.
      const key = bytesKey(file.hash) + file.size;
      // `holdFile` is absent on a node that keeps no files. Such a node writes the reference without checking it.
      if (context.holdFile === undefined || heldFiles.has(key)) continue;
      const isHeld = await context.holdFile(file);
      if (!isHeld) throw missingFileError(draft, file);
      heldFiles.add(key);
      isPlanOutdated = true;
    }
    if (isPlanOutdated) continue;

    const keying = context.whenSealable?.(rows);
    if (keying !== undefined) {
      await keying;
      continue;
    }
    if (rows.length > 0) await context.submit(opOf(rows));
    return drafts;
  }
}

/**
 * An op with `hasRules` needs schema 2 of the store type. Only an op for a table with a write rule sets it, so that
 * release 0.3 can still read all other ops.
 */
export function opOf(rows: RowWrite[]): RowsOp {
  return rows.some(hasRule) ? { rows, hasRules: true } : { rows };
}

/**
 * Throws if the table's write rule forbids this node to write the row. Without this, the write would succeed, but have
 * no effect on any node. `advice` is appended to the message.
 *
 * The role "reader" passes, because `context.submit` refuses it with an error about its role. A cluster has no people,
 * so there `person` is absent and the author takes its place.
 */
export function assertAllowed(context: Context, row: RowWrite, advice = ""): void {
  const { read, role, author, person = author } = context;
  // Without a lens, nothing would seal the values.
  if (isCircleTable(row.table) && !read.lensOf?.(row.table) && writesValues(row)) throw notForCirclesError();
  if (role === "reader") return;
  if (isCircleTable(row.table) && writesValues(row) && !mayEditInCircle(row, person))
    throw new LatticeError("permission-denied", notOwnText(row) + advice);
  if (!mayWriteRow(row, { role, people: [person] }))
    throw new LatticeError("permission-denied", forbiddenText(row) + advice);
}

/** False if it only deletes or restores the row. */
export function writesValues({ birth, cells }: RowWrite): boolean {
  return (
    birth !== undefined || cells.some(({ field, element }) => field !== SEEN_FIELD || element === NO_ELEMENT)
  );
}

export function checkSize(rows: readonly RowWrite[]): void {
  if (surelyFits(rows, WRITE_BYTES_MAX)) return;
  const bytes = rows.reduce((sum, row) => sum + rowBytes(row), 0);
  if (bytes > WRITE_BYTES_MAX)
    throw new LatticeError(
      "too-large",
      `the write has about ${bytes} bytes; at most ${WRITE_BYTES_MAX} are allowed: split it`,
    );
}

/** For speed, this assumes the worst of each text instead of reading it. So it can be false for rows that do fit. */
export function surelyFits(rows: readonly RowWrite[], bytesMax: number): boolean {
  return rows.reduce((sum, row) => sum + rowBytes(row, byteCountMax), 0) <= bytesMax;
}

/** An upper bound for the encoded size, which is cheaper than encoding. */
export function rowBytes(row: RowWrite, bytesOf: (text: string) => number = byteCount): number {
  const { table, id, supersedes, birth, cells, texts } = row;
  // The row and its birth are a message each.
  let bytes = 2 * MESSAGE_OVERHEAD_BYTES + bytesOf(table) + bytesOf(id);
  bytes += idListBytes(supersedes) + idListBytes(birth?.supersedes ?? []);
  for (const cell of cells) bytes += cellBytes(cell, bytesOf);
  for (const { field, update, snapshot } of texts) {
    bytes += LARGE_MESSAGE_OVERHEAD_BYTES + bytesOf(field) + update.length;
    bytes += idListBytes(snapshot?.keptGroups ?? []);
  }
  return bytes;
}

/** Like `rowBytes`, for the write of one field or element. */
export function cellBytes(cell: CellWrite, bytesOf: (text: string) => number = byteCount): number {
  const { field, element, value, file, supersedes } = cell;
  const textBytes = bytesOf(field) + bytesOf(element) + bytesOf(value);
  const fileBytes = file === undefined ? 0 : LARGE_MESSAGE_OVERHEAD_BYTES + bytesOf(file.name + file.type);
  return MESSAGE_OVERHEAD_BYTES + textBytes + fileBytes + idListBytes(supersedes);
}

function idListBytes(ids: readonly Uint8Array[]): number {
  return ids.length * LISTED_ID_BYTES;
}

function missingFileError({ label }: RowDraft, { field }: FileField): LatticeError {
  return new LatticeError(
    "unavailable",
    `nothing written: the file "${field}" of ${label} is neither on this node nor with a member that is online: try again when one that has it is online, upload it again, or unset the field`,
  );
}
