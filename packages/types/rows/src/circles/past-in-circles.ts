/**
 * `store restore` and `store revert` in a store with circles. A sealed value opens only with its author, so an old one
 * cannot simply be written again. They compare opened values, and seal the old ones again. A row that needs a value
 * which this device cannot open stays as it is, and is reported.
 *
 * The same holds for all rows of a circle that this device is not in, because its user cannot see what a change would
 * take from others or bring back. A restore also leaves out each circle that its prefix does not name.
 */
import { HEAD_COUNT_MAX } from "@lattice/kvstore/internal";
import { sha256Parts, toHex, utf8 } from "@lattice/model";
import type { Op, RestoredItem, RestoreTask, RevertTask, StateReader } from "@lattice/store";
import type { Circle, Circles, ValuePlace } from "@lattice/store/internal/circles";
import type { CellWrite, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { isValue } from "../state/content.ts";
import { cellName, type RowName } from "../state/keys.ts";
import type { RowReader } from "../state/lens.ts";
import { headsOf, StoredRow } from "../state/stored-row.ts";
import { decodeUtf8 } from "../utf8.ts";
import type { Outcome, PastSealer } from "../write/past-sealer.ts";
import { writesValues, type Context } from "../write/submit.ts";
import { CircleLens, isRemovalOrMark, withLenses, writtenValueOf } from "./circle-lens.ts";
import { looksSealed, openValue, type WrittenValue } from "./sealed-value.ts";
import { hasValue, sealWrite } from "./sealed-write.ts";
import { parseStoredCircleTable, prefixOf } from "./stored-name.ts";
import { whenAllReady } from "./write-in-circles.ts";

type Steps<Task> = (context: Context, task: Task, sealer: PastSealer) => AsyncIterable<RestoredItem[]>;

export async function* restoreInCircles(
  context: Context,
  task: RestoreTask,
  restore: Steps<RestoreTask>,
): AsyncIterable<RestoredItem[]> {
  const sealer = await sealerFor(context, task);
  yield* restore(sealer.context, { ...task, past: sealer.past }, sealer);
}

export async function* revertInCircles(
  context: Context,
  task: RevertTask<RowsOp>,
  revert: Steps<RevertTask<RowsOp>>,
): AsyncIterable<RestoredItem[]> {
  const sealer = await sealerFor(context, task);
  yield* revert(sealer.context, { ...task, past: sealer.past, ops: sealer.opened(task.ops) }, sealer);
}

/** A revert names writes, and has no prefix. */
type Task = Pick<RestoreTask, "past" | "dryRun"> & Partial<Pick<RestoreTask, "prefix">>;

async function sealerFor(context: Context, task: Task): Promise<Sealer> {
  const circles = await context.circles?.();
  await context.pause?.();
  return new Sealer(circles, context, task);
}

class Sealer implements PastSealer {
  /** `context` and `past` show opened values, unlike `#stored` and the past of `#task`. */
  readonly context: Context;
  readonly past: RowReader;
  readonly #circles: Circles | undefined;
  readonly #stored: Context;
  readonly #task: Task;

  constructor(circles: Circles | undefined, context: Context, task: Task) {
    this.#circles = circles;
    this.#stored = context;
    this.#task = task;
    this.context = {
      ...context,
      read: withLenses(context.read, (table) => this.#lensOf(table, context.read)),
    };
    this.past = withLenses(task.past, (table) => this.#lensOf(table, task.past));
  }

  *opened(ops: Iterable<Op<RowsOp>>): Iterable<Op<RowsOp>> {
    for (const op of ops) {
      const open = (row: RowWrite): RowWrite =>
        this.#lensOf(row.table, this.#stored.read)?.openCells(row, op.author) ?? row;
      yield { ...op, payload: { ...op.payload, rows: op.payload.rows.map(open) } };
    }
  }

  whenReady<Name extends RowName>(
    names: readonly Name[],
    plan: (name: Name) => Outcome,
  ): Promise<void> | undefined {
    if (this.#task.dryRun) return undefined;
    const needed = new Set<Circle>();
    for (const name of names) {
      const circle = this.#coveredCircleOf(name.table);
      if (circle === undefined) continue;
      const { write } = plan(name);
      if (write === undefined || !write.cells.some(hasValue)) continue;
      const isSealable = this.#plainFieldsOf(write, circle) !== undefined;
      if (isSealable) needed.add(circle);
    }
    return whenAllReady(this.#stored, [...needed]);
  }

  seal(outcome: Outcome): Outcome {
    const { item, write } = outcome;
    if (write === undefined || parseStoredCircleTable(write.table) === undefined) return outcome;
    const circle = this.#coveredCircleOf(write.table);
    if (circle === undefined) return leftOut(outcome);
    if (!writesValues(write)) return outcome;

    const plainFields = this.#plainFieldsOf(write, circle);
    if (plainFields === undefined) return leftOut(outcome);
    return this.#task.dryRun ? outcome : { item, write: sealWrite(write, { circle, plainFields }) };
  }

  /**
   * No schema is at hand, so each value is stored as it was. Undefined if this device may not write them all: writing
   * a forged one again would make it count.
   */
  #plainFieldsOf(write: RowWrite, circle: Circle): Set<string> | undefined {
    const earlier = new StoredRow(this.#task.past, write);
    if (write.birth !== undefined && !circle.counts(earlier.origin.author)) return undefined;

    const plainFields = new Set<string>();
    for (const cell of write.cells) {
      const source = hasValue(cell) ? this.#sourceOf(write, cell, circle) : undefined;
      if (source === undefined && !isRemovalOrMark(cell)) return undefined;
      if (source !== undefined && !looksSealed(source.content)) plainFields.add(cell.field);
    }
    return plainFields;
  }

  /** Finds a stored version that opens to the cell's value. A sealed one is preferred. */
  #sourceOf({ table, id }: RowName, { field, value }: CellWrite, circle: Circle): WrittenValue | undefined {
    const sources = [this.#task.past, this.#stored.read]
      .flatMap((read) => headsOf(read, { table, id }, cellName({ field }), HEAD_COUNT_MAX))
      .map(writtenValueOf)
      .filter((each) => openValue(circle, { table, id, field }, each) === value);
    return sources.find(({ content }) => looksSealed(content)) ?? sources[0];
  }

  #lensOf(table: string, read: StateReader): LenientLens | undefined {
    const circle = this.#circleOf(table);
    return circle && new LenientLens(circle, read);
  }

  /** Undefined unless the task may change the table's circle. */
  #coveredCircleOf(table: string): Circle | undefined {
    const circle = this.#circleOf(table);
    if (circle?.isInside() !== true) return undefined;
    const { prefix } = this.#task;
    return prefix === undefined || decodeUtf8(prefix).startsWith(prefixOf(circle.id)) ? circle : undefined;
  }

  #circleOf(table: string): Circle | undefined {
    const circleId = parseStoredCircleTable(table)?.circleId;
    return circleId && this.#circles?.find(circleId);
  }
}

function leftOut({ item }: Outcome): Outcome {
  return { item: item && { subject: item.subject, action: "unchanged", isSealed: true }, write: undefined };
}

/** Hides no row, so that a spoiled one can be repaired. A value that does not open equals only itself. */
class LenientLens extends CircleLens {
  override hides(): boolean {
    return false;
  }

  protected override open(place: ValuePlace, value: WrittenValue): string {
    const { content, author } = value;
    // Even outside the circle, a revert must see the refs to the rows that it would delete.
    if (isValue(content) && !looksSealed(content) && this.circle.counts(author)) return content;
    return (
      super.open(place, value) ?? JSON.stringify({ $unopened: toHex(sha256Parts(author, utf8(content))) })
    );
  }

  protected override keeps(): boolean {
    return true;
  }
}
