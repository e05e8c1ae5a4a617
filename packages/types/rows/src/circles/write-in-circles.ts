/**
 * The method `Write` for a request that names circles. The ordinary method plans it on opened values, and the `submit` of
 * its context seals them. Later writes wait whenever this one does, so all keep their order.
 */
import { equalBytes, LatticeError } from "@lattice/model";
import type { Circle } from "@lattice/store/internal/circles";
import {
  Change_Kind,
  WriteReply,
  type Change,
  type Reference,
  type RowWrite,
  type WriteRequest,
} from "../gen/lattice/rows/v1/rows.ts";
import { parseObject } from "../json.ts";
import { SEALED_VALUE_BYTES_MAX, UNDO_BYTES_MAX } from "../limits.ts";
import { checkRowId } from "../names.ts";
import { labelOf, splitName } from "../rules.ts";
import { SEEN_FIELD } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import { fitsInBytes } from "../utf8.ts";
import { checkSize, type Context } from "../write/submit.ts";
import { holdingWrites } from "../write/when-linked.ts";
import { isLocked } from "./circle-lens.ts";
import { circlesOf, OpenTables, type OpenTable } from "./open-tables.ts";
import { checkValueSize } from "./sealed-value.ts";
import { hasValue, lockedError, replacingForgeries, sealWrite } from "./sealed-write.ts";

export async function writeInCircles(
  context: Context,
  request: Partial<WriteRequest>,
  write: (context: Context, request: Partial<WriteRequest>) => Promise<WriteReply>,
): Promise<WriteReply> {
  const loading = circlesOf(context);
  const circles = loading instanceof Promise ? await holdingWrites(context, loading) : loading;
  const tables = new OpenTables(circles, context.read);
  try {
    const stored = (request.changes ?? []).map((change) =>
      renamed(change, (name) => tables.storedName(name)),
    );
    const relations = tables.storedRelations(request.relations ?? []);
    // Outside, `whenReady` throws the reason, unless the root has yet to catch up.
    for (const circle of circlesIn(stored, tables))
      while (!circle.isInside()) await holdingWrites(context, circle.whenReady()!);

    const changes = stored.filter(
      (change) =>
        admitsMove(context, change, tables) && admitsChange(context, change, tables.find(change.table)),
    );
    return withOpenNames(await write(sealingContext(context, tables), { changes, relations }), tables);
  } catch (error) {
    throw tables.reworded(error);
  }
}

/** Resolves when all of the circles can seal. Undefined if they can now. */
export function whenAllReady(context: Context, circles: readonly Circle[]): Promise<void> | undefined {
  const waits: Promise<void>[] = [];
  try {
    for (const circle of circles) {
      const wait = circle.whenReady();
      if (wait !== undefined) waits.push(wait);
    }
  } catch (error) {
    // Throwing here would leave a failure of the earlier waits unhandled.
    waits.push(Promise.reject(error));
  }
  // The pause ends only when the store itself can be written again.
  return waits.length === 0 ? undefined : Promise.all(waits).then(() => context.pause?.());
}

function sealingContext(context: Context, tables: OpenTables): Context {
  const sealed = (row: RowWrite): RowWrite => {
    const table = tables.find(row.table);
    if (table === undefined) return row;
    const sealing = { ...table, read: context.read };
    return sealWrite(replacingForgeries(row, sealing), sealing);
  };
  return {
    ...tables.contextFor(context),
    whenSealable(rows) {
      const withValues = rows.filter(({ cells }) => cells.some(hasValue));
      const waiting = whenAllReady(context, circlesIn(withValues, tables));
      return waiting && holdingWrites(context, waiting);
    },
    submit(op) {
      const rows = op.rows.map(sealed);
      checkSize(rows);
      return context.submit({ ...op, rows });
    },
  };
}

function circlesIn(rows: readonly { readonly table: string }[], tables: OpenTables): Circle[] {
  return [...new Set(rows.flatMap(({ table }) => tables.find(table)?.circle ?? []))];
}

/** Throws if a circle cannot take the change. Returns false if it must be skipped. */
function admitsChange({ read }: Context, change: Change, table: OpenTable | undefined): boolean {
  if (table === undefined) return true;
  checkRowId(change.id);
  checkContents(change, table);

  const { kind, expected } = change;
  // A conditional insertion applies only to a row that was never written, and a hidden one would seem so.
  if (expected !== undefined)
    return kind !== Change_Kind.INSERT || new StoredRow(read, change).existence === undefined;

  if (!table.circle.lacksKeys()) return true;
  const row = new StoredRow(read, change);
  if ((row.exists || kind === Change_Kind.RESTORE) && isLocked(table.circle, row)) throw lockedError(row);
  return true;
}

/**
 * A move seals all values again, as those of this device. So under the rule `author`, only an upsert may adopt another
 * person's edit. Returns false for a deleted row with one, which stays behind.
 */
function admitsMove({ read, author }: Context, change: Change, tables: OpenTables): boolean {
  const { kind, table, movedFrom } = change;
  if (movedFrom === undefined || movedFrom.table === table) return true;
  const circle = tables.find(table)?.circle;
  const sourceCircle = tables.find(movedFrom.table)?.circle;
  if (circle === undefined || sourceCircle === undefined || !equalBytes(circle.id, sourceCircle.id))
    throw new LatticeError("invalid-argument", "a write that names a circle can move a row only within it");
  if (kind === Change_Kind.UPSERT || splitName(table).rule !== "author") return true;

  checkRowId(movedFrom.id);
  const me = circle.personOf(author);
  const { fields } = new StoredRow(read, movedFrom);
  const isOwn = fields
    .values()
    .every(({ register }) => equalBytes(circle.personOf(register.shown.author), me));
  if (isOwn || kind === Change_Kind.DELETE) return isOwn;
  throw new LatticeError(
    "conflict",
    `another person has edited ${labelOf(movedFrom)}, which would then show as yours: check it, and force the move`,
  );
}

function checkContents({ files, sets, fields, defaults = "" }: Change, { name }: OpenTable): void {
  const [file] = files;
  if (file !== undefined)
    throw new LatticeError(
      "invalid-argument",
      `"${file.field}" of "${name}" is a file, which a circle cannot have: put it into a table of the team`,
    );
  const set = sets.find(({ field }) => field !== SEEN_FIELD);
  if (set !== undefined)
    throw new LatticeError(
      "invalid-argument",
      `"${set.field}" of "${name}" is a set, which a circle cannot have: use an array`,
    );
  // The ordinary method would name its own higher limit, and advise a file.
  for (const json of [fields, defaults].filter((each) => !fitsInBytes(each, SEALED_VALUE_BYTES_MAX)))
    for (const [field, value] of Object.entries(parseObject(json, "the fields")))
      checkValueSize(field, JSON.stringify(value));
}

/** An open name can be long, so the undo is measured again. */
function withOpenNames(reply: WriteReply, tables: OpenTables): WriteReply {
  const opened = { ...reply, undo: reply.undo.map((each) => renamed(each, (name) => tables.openName(name))) };
  return WriteReply.toBinary(opened).length > UNDO_BYTES_MAX ? { undo: [], isUndoTooLarge: true } : opened;
}

function renamed(change: Change, nameOf: (table: string) => string): Change {
  const { table, references, movedFrom } = change;
  const renamedRow = (row: Reference): Reference => ({ table: nameOf(row.table), id: row.id });
  return {
    ...change,
    table: nameOf(table),
    references: references.map(renamedRow),
    ...(movedFrom && { movedFrom: renamedRow(movedFrom) }),
  };
}
