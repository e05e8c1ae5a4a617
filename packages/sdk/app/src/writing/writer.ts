/**
 * Sends the changes of an app to its node, in order, and shows them until the node reports them.
 *
 *   write ──▶ shown at once ──▶ held, if it continues typing ──▶ sent ──▶ on disk ──▶ in all slices
 *                                                                  └────▶ refused: taken away, and reported
 */
import { LatticeError } from "@lattice/model";
import { rowsV1, type Json, type RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { TYPING_MS } from "../limits.ts";
import { invalid } from "../schema/table-schema.ts";
import { Batch } from "./batch.ts";
import { UndoHistory } from "./undo-history.ts";

export interface WriterOptions {
  readonly client: Pick<Methods<RowsClient>, "write" | "writeRelated">;
  readonly relations: rowsV1.Relation[];
  /** Throws if this device may not write that now. */
  readonly assertWritable: (change: rowsV1.Change) => void;
  /** Lays a change over the rows, and returns a function that takes it away. */
  readonly show: (change: rowsV1.Change) => () => void;
  /** Calls back when the slices have all that the node has now. */
  readonly whenCurrent: (callback: () => void) => void;
  readonly onChange: () => void;
  /** Returns whether anybody listens. */
  readonly onError: (error: LatticeError) => boolean;
}

/** The fields that somebody is typing into, and the change that waits for the next turn. */
interface Typing {
  readonly target: string;
  readonly timer: ReturnType<typeof setTimeout>;
  readonly sent: Batch;
  held: Batch | undefined;
}

export class Writer {
  readonly #options: WriterOptions;
  readonly #unsaved = new Set<Batch>();
  readonly history: UndoHistory;
  #transaction: Batch | undefined;
  #typing: Typing | undefined;
  /** A node may wait for the content of files before it writes, and later writes must not overtake it then. */
  #barrier: Promise<unknown> | undefined;

  constructor(options: WriterOptions) {
    this.#options = options;
    const write = (changes: readonly rowsV1.Change[]): Promise<rowsV1.Change[]> =>
      this.#call([...changes], true);
    this.history = new UndoHistory({ write, onChange: options.onChange });
  }

  /** The number of writes that are not on this device's disk yet. */
  get unsavedCount(): number {
    return this.#unsaved.size;
  }

  /** The typing that is not on disk yet, as changes that have no effect after a later write of their fields. A new row counts too. */
  get unsavedTyping(): rowsV1.Change[] {
    return [...this.#unsaved].flatMap(({ changes, replaced }) => {
      const isNewRow = changes.length === 1 && changes[0]!.kind === rowsV1.Change_Kind.INSERT;
      if (replaced === undefined && !isNewRow) return [];
      return { ...changes[0]!, expected: { fields: replaced ?? "", files: [] } };
    });
  }

  /** Resolves when the change is on disk. */
  write(change: rowsV1.Change): Promise<void> {
    return this.writeWith(change, undefined);
  }

  writeWith<Result>(change: rowsV1.Change, result: Result): Promise<Result> {
    this.#options.assertWritable(change);
    const batch = this.#transaction ?? new Batch();
    const promise = batch.promise(result);
    batch.changes.push(change);
    if (batch !== this.#transaction) this.#submit(batch);
    return promise;
  }

  /** Like `write`. If the change only sets the same texts or numbers as the one before, it may wait for more of them. `before` has the fields of the row. */
  type(change: rowsV1.Change, before: Readonly<Record<string, Json>>): Promise<void> {
    const target = this.#transaction === undefined ? typingTarget(change) : undefined;
    if (target === undefined) return this.write(change);
    this.#options.assertWritable(change);
    const typing = this.#typing?.target === target ? this.#typing : undefined;
    if (typing === undefined) this.#hurry();
    const batch = typing?.held ?? new Batch();
    // The person has not seen what arrived since the first letter, because the typing covered it.
    batch.changes[0] = { ...change, seen: (batch.changes[0] ?? change).seen! };
    const names = Object.keys(JSON.parse(change.fields) as object);
    batch.replaced ??=
      typing?.sent.changes[0]!.fields ??
      JSON.stringify(Object.fromEntries(names.map((name) => [name, before[name]])));
    this.#show(batch, target);
    if (typing === undefined) this.#sendTyped(batch, target);
    else typing.held = batch;
    this.#options.onChange();
    return batch.written;
  }

  /** Makes one write of all that `collect` writes. If it throws, nothing is written. */
  transaction(collect: () => unknown): Promise<void> {
    if (Object.prototype.toString.call(collect) === "[object AsyncFunction]")
      throw invalid(
        "a transaction cannot wait: await what it needs first, and pass a function that is not async",
      );
    const outer = this.#transaction;
    const batch = (this.#transaction = outer ?? new Batch());
    const count = batch.changes.length;
    try {
      collect();
    } catch (error) {
      batch.changes.length = count;
      if (outer === undefined) batch.reply.reject(error);
      throw error;
    } finally {
      this.#transaction = outer;
      batch.noteReported();
    }
    const written = batch.promise(undefined);
    if (outer === undefined) this.#submit(batch);
    return written;
  }

  /** Resolves to whether there was a step, when the slices show the result. */
  move(direction: "undo" | "redo"): Promise<boolean> {
    this.#hurry();
    const moved: Promise<boolean> = this.history[direction]().then(
      (wasStep) => new Promise((resolve) => this.#options.whenCurrent(() => resolve(wasStep))),
      (error: unknown) => {
        // A listener has the error then.
        if (this.#options.onError(LatticeError.from(error))) moved.catch(() => undefined);
        throw error;
      },
    );
    return moved;
  }

  /** Sends what is held. */
  #hurry(): void {
    const typing = this.#typing;
    this.#typing = undefined;
    clearTimeout(typing?.timer);
    if (typing?.held !== undefined) void this.#send(typing.held);
  }

  /** Resolves when all writes so far are on disk or have failed. */
  async flush(): Promise<void> {
    this.#hurry();
    // Each write reports its own error.
    await Promise.allSettled([this.history.idle, ...Array.from(this.#unsaved, ({ reply }) => reply.promise)]);
  }

  #submit(batch: Batch): void {
    if (batch.changes.length === 0) return batch.reply.resolve([]);
    this.#hurry();
    this.#show(batch, undefined);
    void this.#send(batch);
    this.#options.onChange();
  }

  #show(batch: Batch, typing: string | undefined): void {
    batch.hide();
    for (const change of batch.changes) batch.hiders.push(this.#options.show(change));
    if (this.#unsaved.has(batch)) return;
    this.#unsaved.add(batch);
    this.history.record(batch.reply.promise, typing);
  }

  #sendTyped(batch: Batch, target: string): void {
    const onTurn = (): void => {
      const held = this.#typing?.held;
      this.#typing = undefined;
      if (held !== undefined) this.#sendTyped(held, target);
    };
    this.#typing = { target, timer: setTimeout(onTurn, TYPING_MS), sent: batch, held: undefined };
    void this.#send(batch);
  }

  async #send(batch: Batch): Promise<void> {
    const mayWait = batch.changes.some(
      ({ kind, files }) => files.length > 0 || kind === rowsV1.Change_Kind.RESTORE,
    );
    try {
      const inverse = await this.#call(batch.changes, mayWait);
      this.#unsaved.delete(batch);
      this.#options.whenCurrent(() => batch.hide());
      batch.reply.resolve(inverse);
    } catch (caught) {
      const error = LatticeError.from(caught);
      this.#unsaved.delete(batch);
      batch.hide();
      this.#options.onChange();
      if (this.#options.onError(error)) batch.noteReported();
      batch.reply.reject(error);
    }
  }

  async #call(changes: rowsV1.Change[], mayWait: boolean): Promise<rowsV1.Change[]> {
    const { client, relations } = this.#options;
    const deletesParent = changes.some(
      ({ kind, table }) =>
        kind === rowsV1.Change_Kind.DELETE && relations.some(({ parent }) => parent === table),
    );
    const send = (): Promise<rowsV1.WriteReply> =>
      deletesParent ? client.writeRelated({ changes, relations }) : client.write({ changes });
    const reply = this.#barrier?.then(send) ?? send();
    if (mayWait || this.#barrier !== undefined) {
      // The caller gets the error.
      const barrier = (this.#barrier = reply
        .catch(() => undefined)
        .then(() => {
          if (this.#barrier === barrier) this.#barrier = undefined;
        }));
    }
    return (await reply).undo;
  }
}

/** Names the row and the fields of a change that could be a keystroke or the move of a slider. */
function typingTarget({
  table,
  id,
  fields,
  files,
  sets,
  unset,
  references,
}: rowsV1.Change): string | undefined {
  const values = JSON.parse(fields) as Record<string, unknown>;
  const isTyped = Object.values(values).every(
    (value) => typeof value === "string" || typeof value === "number",
  );
  const isPlain = files.length + sets.length + unset.length + references.length === 0;
  return isTyped && isPlain ? JSON.stringify([table, id, Object.keys(values).sort()]) : undefined;
}
