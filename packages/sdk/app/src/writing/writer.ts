/**
 * Sends an app's changes of rows to its node, in the order of the calls. Each open team has one writer for all its
 * tables.
 *
 * Writes are optimistic: live queries show a change at once, on top of the rows that they have from the node.
 *
 *   call ──▶ shown ──▶ held, only for typing ──▶ sent ──▶ on disk ──▶ hidden, once the node's rows include it
 *                                                  └────▶ refused ──▶ hidden, and the error is reported
 *
 * Typing is throttled, because every write stays in the log. The first keystroke is sent at once. Later ones into the
 * same fields replace each other in a *held* batch, which is sent when `TYPING_MS` have passed, or before any other
 * write. A keystroke of `edit` that deletes may be on the way to an invalid value, so it is held until a pause.
 */
import { LatticeError } from "@lattice/model";
import { rowsV1, stoppedError, type RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { TYPING_MS, UNDO_PAUSE_MS } from "../limits.ts";
import { invalid, type TableSchema } from "../schema/table-schema.ts";
import { Batch } from "./batch.ts";
import { changeOf, type CheckedRow } from "./changes.ts";
import {
  FieldEdit,
  jsonOf,
  targetOf,
  type FieldValues,
  type RowName,
  type TypedFields,
} from "./field-edit.ts";
import { NewRowBatches, type NewRowBatch } from "./new-row-batches.ts";
import { revertedRows } from "./reverted-rows.ts";
import { UndoHistory, type Direction, type Scope, type Subject } from "./undo-history.ts";
import type { UndoStep } from "./undo-step.ts";

const Kind = rowsV1.Change_Kind;

export interface WriterOptions {
  readonly client: Pick<Methods<RowsClient>, "write" | "insertMany">;
  /**
   * Returns the refs of the schema that *cascade*: deleting a parent row also hides the rows that refer to it. The store
   * does not know them, so each write names them.
   */
  readonly relationsOf: (changes: readonly rowsV1.Change[]) => rowsV1.Relation[];
  /** Throws if this device may not write the change now. */
  readonly assertWritable: (change: rowsV1.Change) => void;
  readonly describe: (change: rowsV1.Change) => UndoStep;
  /** Returns the changes of an undo as the node needs them now. */
  readonly prepareUndo: (changes: readonly rowsV1.Change[]) => Promise<rowsV1.Change[]>;
  /** Makes live queries show a change, and returns a function that hides it again. */
  readonly show: (change: rowsV1.Change) => () => void;
  /** Is called after a write. It calls back when live queries have loaded `changes`. Default: all that the node has. */
  readonly whenCurrent: (callback: () => void, changes?: readonly rowsV1.Change[]) => void;
  /** Is called when the shown changes or the state of undo have changed. */
  readonly onChange: () => void;
  /** Reports a failed write, and returns whether the app listens for such errors. */
  readonly onError: (error: LatticeError) => boolean;
}

/** The `TYPING_MS` after a keystroke was sent, during which further ones into the same fields are held. */
interface Typing {
  /** Names the row and the fields. See `typingTarget`. */
  readonly target: string;
  readonly timer: ReturnType<typeof setTimeout>;
  /** The last batch that was sent for these fields. Undefined if the typing has begun by deleting. */
  readonly sent: Batch | undefined;
  held: Batch | undefined;
}

export class Writer {
  readonly #options: WriterOptions;
  /** The batches that are held or sent, and that the node has not answered. */
  readonly #unsaved = new Set<Batch>();
  readonly history: UndoHistory;
  /** Set while the function of a transaction runs. All writes then go into this batch. */
  #transaction: Batch | undefined;
  #typing: Typing | undefined;
  /** The edit that the next keystroke may continue. Any other write ends it. */
  #edit: FieldEdit | undefined;
  /**
   * A node may wait for the content of files before it writes, and `insertMany` takes several requests. Later writes
   * must not overtake those. So from such a write on, each write waits for the answer to the one before. This is the end
   * of that queue, and is undefined again once the queue is empty.
   */
  #barrier: Promise<unknown> | undefined;

  constructor(options: WriterOptions) {
    this.#options = options;
    this.history = new UndoHistory({ onChange: options.onChange });
  }

  /** The number of writes that are not on this device's disk yet. */
  get unsavedCount(): number {
    return this.#unsaved.size;
  }

  /**
   * The typing and the single new rows that are not on disk yet, for a page that is about to close. Its next start
   * writes them. `expected` makes each a conditional write, which leaves a later value or a deletion alone. Other
   * unsaved writes, such as deletes and transactions of several changes, are not kept.
   */
  get unsavedTyping(): rowsV1.Change[] {
    return [...this.#unsaved].flatMap(({ changes, replacedFields }) => {
      const isTyping = replacedFields !== undefined;
      const isNewRow = changes.length === 1 && changes[0]!.kind === Kind.INSERT;
      if (!isTyping && !isNewRow) return [];
      // An insert expects no fields. With `expected`, it does nothing if the row exists or was deleted.
      return { ...changes[0]!, expected: { fields: replacedFields ?? "", files: [] } };
    });
  }

  /** Resolves when the change is on disk. Throws at once if this device may not write it. */
  write(change: rowsV1.Change): Promise<void> {
    return this.writeWith(change, undefined);
  }

  /**
   * Like `write`, but the update is a step of undo even if the row shows the same afterwards. Otherwise the user who
   * undoes it would take back an earlier step.
   */
  writeAsStep(update: rowsV1.Change): Promise<void> {
    const { table, id } = update;
    return this.transaction(() => {
      // The promise of the transaction reports the outcome.
      void this.write(update);
      // A conditional update without fields writes nothing.
      this.#transaction!.fallbackInverse = [rowsV1.Change.create({ table, id, expected: {} })];
    });
  }

  /**
   * Like `write`, but resolves with `result`. If the caller used `.then` for that, `Batch.markHandled` would not know
   * the new promise, and a reported failure would still become an unhandled rejection.
   */
  writeWith<Result>(change: rowsV1.Change, result: Result): Promise<Result> {
    this.#options.assertWritable(change);

    const batch = this.#transaction ?? new Batch();
    const promise = batch.promise(result);
    batch.changes.push(change);
    if (batch !== this.#transaction) this.#submit(batch);
    return promise;
  }

  /**
   * Inserts rows of one table in as many writes as they need, and resolves to their ids. It takes all rows before it
   * sends any. They are not shown early and are no step of undo, which is most of what `write` costs.
   */
  insertMany(schema: TableSchema, rows: Iterable<CheckedRow>): Promise<string[]> {
    const ids: string[] = [];
    const transaction = this.#transaction;
    const changes: rowsV1.Change[] = [];
    const batches = new NewRowBatches(schema);
    for (const row of rows) {
      this.#options.assertWritable(row.change);
      ids.push(row.change.id);
      if (transaction === undefined) batches.add(row);
      else changes.push(changeOf(row));
    }
    if (transaction !== undefined) {
      for (const change of changes) transaction.changes.push(change);
      return transaction.promise(ids);
    }
    if (ids.length === 0) return Promise.resolve(ids);

    // This batch has no changes. It stands for all the writes, so that `flush` and the status know of them.
    const whole = new Batch();
    const promise = whole.promise(ids);
    this.#edit = undefined;
    this.#endTyping();
    this.#unsaved.add(whole);
    void this.#sendMany(whole, { table: schema.storedName, batches: batches.finish() });
    this.#options.onChange();
    return promise;
  }

  /** Like `write`, but throttles a change that looks like typing. `before` has the fields that the row shows now. */
  type(change: rowsV1.Change, before: FieldValues): Promise<void> {
    // Inside a transaction nothing is held back, because all its changes must be one write.
    const target = this.#transaction === undefined ? typingTarget(change) : undefined;
    if (target === undefined) return this.write(change);
    this.#options.assertWritable(change);
    this.#edit = undefined;
    return this.#type(change, { target, before });
  }

  /** Like `type`, for a keystroke that `takeBackEdit` may take back. */
  edit(change: rowsV1.Change, fields: TypedFields): Promise<void> {
    if (this.#transaction !== undefined || typingTarget(change) === undefined) return this.write(change);
    this.#options.assertWritable(change);

    const edit = this.#edit?.continuesWith(fields) === true ? this.#edit : new FieldEdit(fields);
    this.#edit = edit;
    const { target, values: before, isDeleting: wasDeleting } = edit;
    edit.note(change);
    const holdMs = edit.isDeleting ? UNDO_PAUSE_MS : wasDeleting ? TYPING_MS : undefined;
    return this.#type(change, { target, before, holdMs });
  }

  /** The input of these fields has become invalid, so they get their values from before the edit again. */
  takeBackEdit(fields: TypedFields): void {
    if (this.#edit?.continuesWith(fields) !== true) return;
    const { target, values: before } = this.#edit;
    const change = this.#edit.takeBack();
    if (change === undefined) return;

    const typing = this.#typing;
    // The node still has those values, so nothing needs to be written.
    if (typing?.held?.replacedFields === change.fields) return this.#dropHeld(typing, typing.held);

    this.#options.assertWritable(change);
    // A failure is reported like that of any write.
    void (change.unset.length > 0 ? this.write(change) : this.#type(change, { target, before }));
    this.#endTyping();
  }

  /** Ends the edit of a row, if there is one, and sends what it has held. */
  endEdit({ table, id }: RowName): void {
    if (this.#edit?.row.table !== table || this.#edit.row.id !== id) return;
    this.#edit = undefined;
    this.#endTyping();
  }

  #dropHeld(typing: Typing, held: Batch): void {
    typing.held = undefined;
    this.#endTyping();
    this.#unsaved.delete(held);
    held.hide();
    held.reply.resolve([]);
    this.#options.onChange();
  }

  /** With `holdMs`, even a first keystroke is held, and the wait for sending starts again. */
  #type(
    change: rowsV1.Change,
    { target, before, holdMs }: { target: string; before: FieldValues; holdMs?: number | undefined },
  ): Promise<void> {
    const ongoing = this.#typing?.target === target ? this.#typing : undefined;
    if (ongoing === undefined) this.#endTyping();

    const batch = ongoing?.held ?? new Batch();
    // `seen` lists the versions that a change replaces, and the batch keeps that of its first keystroke. A version that
    // has arrived since then was hidden behind the typing. The person has not seen it, so it must stay as a conflict.
    const { seen } = batch.changes[0] ?? change;
    batch.changes[0] = { ...change, seen: seen! };
    // `unsavedTyping` needs the values that the node will have just before this batch. For a held batch, those are the
    // values of the batch that was sent before it.
    batch.replacedFields ??= ongoing?.sent?.changes[0]!.fields ?? fieldsReplacedBy(change, before);
    this.#show(batch, target);

    if (holdMs !== undefined) this.#startInterval({ target, sent: ongoing?.sent, held: batch }, holdMs);
    else if (ongoing === undefined) this.#sendTyped(batch, target);
    else ongoing.held = batch;
    this.#options.onChange();
    return batch.written;
  }

  /**
   * Makes one write of all that `collect` writes. If it throws, nothing is written. A nested call joins the outer one.
   */
  transaction(collect: () => unknown, name?: string): Promise<void> {
    // The writes after an `await` would silently fall outside the transaction. The result of `collect` is not tested,
    // because `() => tasks.insert(…)` returns a promise too, and is fine.
    if (isAsyncFunction(collect))
      throw invalid(
        "a transaction cannot wait: await what it needs first, and pass a function that is not async",
      );

    const outer = this.#transaction;
    const isOutermost = outer === undefined;
    const batch = outer ?? new Batch();
    if (isOutermost) batch.name = name;
    const earlierCount = batch.changes.length;
    this.#transaction = batch;
    try {
      collect();
    } catch (error) {
      // An outer transaction may catch the error, and then keeps its own changes.
      batch.changes.length = earlierCount;
      // The batch will never be sent, so this settles the promises of the writes inside it.
      if (isOutermost) batch.reply.reject(error);
      throw error;
    } finally {
      this.#transaction = outer;
      // Apps do not await the writes inside a transaction. Only its own promise, made below, reports a failure.
      batch.markHandled();
    }

    const written = batch.promise(undefined);
    if (isOutermost) this.#submit(batch);
    return written;
  }

  /**
   * Undoes or redoes one step. Held typing is sent first, so that the undo comes after it. Resolves to whether there
   * was a step, when live queries show the result.
   */
  move(direction: Direction, scope: Scope): Promise<boolean> {
    this.#edit = undefined;
    this.#endTyping();
    const moved: Promise<boolean> = this.history.move(direction, scope).then(
      (wasStep) => new Promise((resolve) => this.#options.whenCurrent(() => resolve(wasStep))),
      (error: unknown) => {
        const isReported = this.#options.onError(LatticeError.from(error));
        // A listener has the error, so it must not also become an unhandled rejection.
        if (isReported) moved.catch(() => undefined);
        throw error;
      },
    );
    return moved;
  }

  /** Sends the held typing, and resolves when all writes so far are on disk or have failed. */
  async flush(): Promise<void> {
    this.#endTyping();
    // Each write reports its own error.
    await Promise.allSettled([this.history.idle, ...Array.from(this.#unsaved, ({ reply }) => reply.promise)]);
  }

  /**
   * Shows and sends a batch that is not typing. `onChange` comes last, so that a write by a listener is sent after this
   * one.
   */
  #submit(batch: Batch): void {
    if (batch.changes.length === 0) return batch.reply.resolve([]);

    this.#edit = undefined;
    this.#endTyping();
    this.#show(batch, undefined);
    void this.#send(batch);
    this.#options.onChange();
  }

  /** Sends the held batch now, so that the next write comes after it. */
  #endTyping(): void {
    const typing = this.#typing;
    this.#typing = undefined;
    clearTimeout(typing?.timer);
    if (typing?.held !== undefined) void this.#send(typing.held);
  }

  /**
   * A held batch comes here again with each keystroke. Its new change then replaces the shown one. Only the first time
   * does the batch count as unsaved, and become a step of undo.
   */
  #show(batch: Batch, target: string | undefined): void {
    batch.hide();
    for (const change of batch.changes) batch.hiders.push(this.#options.show(change));
    if (this.#unsaved.has(batch)) return;

    this.#unsaved.add(batch);
    this.history.record(batch.reply.promise, this.#subjectOf(batch, target !== undefined), target);
  }

  #subjectOf({ changes, name }: Batch, isTyping: boolean): Subject<rowsV1.Change> {
    return {
      tables: [...new Set(changes.map(({ table }) => table))],
      description: { ...this.#options.describe(changes[0]!), ...(name !== undefined && { name }) },
      write: async (inverses) => {
        // An undo can bring back files.
        const reply = await this.#request(await this.#options.prepareUndo(inverses), {
          mayWaitForFiles: true,
        });
        return revertedRows(reply, isTyping ? inverses : undefined);
      },
    };
  }

  /** Sends typing, and starts the interval in which more of it is held. */
  #sendTyped(batch: Batch, target: string): void {
    this.#startInterval({ target, sent: batch, held: undefined }, TYPING_MS);
    void this.#send(batch);
  }

  #startInterval(typing: Omit<Typing, "timer">, lengthMs: number): void {
    const onIntervalEnd = (): void => {
      const held = this.#typing?.held;
      this.#typing = undefined;
      if (held !== undefined) this.#sendTyped(held, typing.target);
    };
    clearTimeout(this.#typing?.timer);
    this.#typing = { ...typing, timer: setTimeout(onIntervalEnd, lengthMs) };
  }

  /** Never rejects: the outcome goes to `batch.reply`. */
  async #send(batch: Batch): Promise<void> {
    // A restored row may have files.
    const mayWaitForFiles = batch.changes.some(
      ({ kind, files }) => files.length > 0 || kind === Kind.RESTORE,
    );
    try {
      const { undo } = await this.#request(batch.changes, { mayWaitForFiles });
      this.#unsaved.delete(batch);
      // Hiding the changes any earlier would show the old rows for a moment. No `onChange` is needed here, unlike in
      // `#rollBack`, because live queries notify the app themselves right after this callback.
      this.#options.whenCurrent(() => batch.hide(), batch.changes);
      batch.reply.resolve(undo.length > 0 ? undo : batch.fallbackInverse);
    } catch (caught) {
      this.#rollBack(batch, LatticeError.from(caught));
    }
  }

  /** Like `#send`. Each write waits for the one before it, so that none follows a failure. */
  async #sendMany(
    whole: Batch,
    { table, batches }: { table: string; batches: NewRowBatch[] },
  ): Promise<void> {
    const { client, relationsOf, whenCurrent } = this.#options;
    let count = 0;
    const sendAll = async (): Promise<void> => {
      for (const batch of batches) {
        if ("ids" in batch) await client.insertMany(batch);
        else await client.write({ ...batch, relations: relationsOf(batch.changes) });
        count += ("ids" in batch ? batch.ids : batch.changes).length;
      }
    };
    try {
      await this.#inOrder(sendAll, { isSlow: true });
      this.#unsaved.delete(whole);
      whole.reply.resolve([]);
    } catch (caught) {
      this.#rollBack(whole, stoppedError(count, LatticeError.from(caught)));
    }
    if (count > 0) whenCurrent(() => undefined, [rowsV1.Change.create({ table })]);
  }

  #rollBack(batch: Batch, error: LatticeError): void {
    this.#unsaved.delete(batch);
    batch.hide();
    this.#options.onChange();

    const isReported = this.#options.onError(error);
    if (isReported) batch.markHandled();
    batch.reply.reject(error);
  }

  /** Asks the node to write. Its reply has the changes that would undo the write. */
  async #request(
    changes: rowsV1.Change[],
    { mayWaitForFiles }: { readonly mayWaitForFiles: boolean },
  ): Promise<rowsV1.WriteReply> {
    const { client, relationsOf } = this.#options;
    const relations = relationsOf(changes);
    return await this.#inOrder(() => client.write({ changes, relations }), { isSlow: mayWaitForFiles });
  }

  /** `isSlow` is for requests that a later one could overtake. */
  #inOrder<Reply>(send: () => Promise<Reply>, { isSlow }: { readonly isSlow: boolean }): Promise<Reply> {
    // Without a barrier, the request leaves at once, and the node takes requests in their order.
    const reply = this.#barrier?.then(send) ?? send();
    if (isSlow || this.#barrier !== undefined) this.#makeLaterWritesWait(reply);
    return reply;
  }

  #makeLaterWritesWait(reply: Promise<unknown>): void {
    // The caller of `#request` gets the error.
    const answered = reply.catch(() => undefined);
    const barrier = answered.then(() => {
      // A later write may have made the queue longer meanwhile.
      if (this.#barrier === barrier) this.#barrier = undefined;
    });
    this.#barrier = barrier;
  }
}

/**
 * Returns a text that names the row and the fields of a change, if that could be a keystroke or the move of a slider:
 * it only sets texts or numbers. A ref is a text too, but is chosen and not typed. Two changes with the same target can
 * replace each other.
 */
function typingTarget(change: rowsV1.Change): string | undefined {
  const { fields, files, sets, unset, references } = change;
  const values = JSON.parse(fields) as Record<string, unknown>;
  const areTypable = Object.values(values).every(
    (value) => typeof value === "string" || typeof value === "number",
  );
  const setsOnlyValues = files.length + sets.length + unset.length + references.length === 0;
  return areTypable && setsOnlyValues ? targetOf(change, Object.keys(values)) : undefined;
}

/** Returns the JSON of the values in `before` that the change overwrites. */
function fieldsReplacedBy(change: rowsV1.Change, before: FieldValues): string {
  return jsonOf(before, Object.keys(JSON.parse(change.fields) as object));
}

function isAsyncFunction(value: unknown): boolean {
  return Object.prototype.toString.call(value) === "[object AsyncFunction]";
}
