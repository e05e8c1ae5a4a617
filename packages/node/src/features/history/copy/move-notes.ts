/**
 * Reads and writes the notes in a data child that say which writes of its root were moved there (data-child.md).
 *
 * A note is a system op, so it outlasts the child's window. It follows its copies in one flush and one chain, so a crash
 * or a revocation takes both or neither.
 */
import { decodeOps, type Store } from "@lattice/kernel";
import { decodeMessage, roleAtWrite } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  equalBytes,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import { MoveOp, type MoveNote, type WriteRun } from "@lattice/proto/move";
import type { StoreType } from "@lattice/store";
import { mayAdminister, mayWrite } from "@lattice/systemstore";
import { payloadOf } from "@lattice/kernel/internal/copy-content";

export type RootWrite = Pick<Intention, "id" | "author" | "seq">;

/** The writes of the child that one move has made: those of its author from `first` up to its note. */
interface Copies {
  readonly move: number;
  readonly first: Uint8Array;
  readonly note: IntentionId;
}

const NONE = new Uint8Array();

/** The writes of the store type in each root, up to a position in its log. */
const listedWrites = new WeakMap<Store, { position: Uint8Array; writes: readonly RootWrite[] }>();

/** What the notes of a child say at one moment. */
export class MoveNotes {
  readonly #root: Store;
  /** The root's writes of its store type that are on disk, with or without effect. */
  readonly writes: readonly RootWrite[];
  readonly #writesByAuthor: ReadonlyMap<string, readonly RootWrite[]>;
  /** By the `bytesKey` of an id. */
  readonly #moves = new Map<string, number[]>();
  readonly #takenBack = new Set<string>();
  #lastNote: Uint8Array = NONE;
  /** By the `bytesKey` of their author. */
  readonly #copies = new Map<string, Copies[]>();

  constructor(root: Store, child: Store) {
    this.#root = root;
    this.writes = writesOf(root);
    this.#writesByAuthor = Map.groupBy(
      this.writes.toSorted((a, b) => a.seq - b.seq),
      ({ author }) => bytesKey(author),
    );
    let isRootBehind = false;
    for (const [move, { id, author, op }] of [...child.system.ops()].entries()) {
      const note = moveNoteIn(op);
      const role = note && roleAtWrite(child, { id, author });
      if (note === undefined || role === undefined || !mayWrite(role)) continue;
      // Otherwise a writer could keep the rows of others from moving.
      const movesAll = mayAdminister(role) || writersMoveAll(root.type);
      const counts = (run: WriteRun): boolean => movesAll || equalBytes(run.author, author);
      const moved = note.moved.filter(counts);
      for (const write of note.takenBack.filter(counts).flatMap((run) => this.#writesIn(run))) {
        this.#moves.delete(bytesKey(write.id));
        this.#takenBack.add(bytesKey(write.id));
      }
      for (const write of moved.flatMap((run) => this.#writesIn(run))) {
        this.#moves.set(bytesKey(write.id), [...this.movesOf(write.id), move]);
        this.#takenBack.delete(bytesKey(write.id));
      }
      this.#lastNote = id.slice();

      // A copy whose original has not arrived would seem outdated. So it counts as a user's write until then.
      isRootBehind ||= moved.some(
        (run) => !this.#writesIn(run).some(({ seq }) => seq === Number(run.lastSeq)),
      );
      if (isRootBehind || note.firstCopy.length === 0) continue;
      const ofAuthor = this.#copies.get(bytesKey(author)) ?? [];
      ofAuthor.push({ move, first: note.firstCopy, note: id.slice() as IntentionId });
      this.#copies.set(bytesKey(author), ofAuthor);
    }
  }

  /** See `MoveHistory`. */
  movesOf(id: IntentionId): readonly number[] {
    return this.#moves.get(bytesKey(id)) ?? [];
  }

  /** See `MoveHistory`. */
  moveThatMade({ id, author }: Pick<Intention, "id" | "author">): number | undefined {
    const hasIt = ({ first, note }: Copies): boolean =>
      compareBytes(first, id) <= 0 && compareBytes(id, note) < 0;
    return this.#copies.get(bytesKey(author))?.findLast(hasIt)?.move;
  }

  isTakenBack(id: IntentionId): boolean {
    return this.#takenBack.has(bytesKey(id));
  }

  /** Whether a move is dated after this write of the root. The stores of a team share their clock. */
  hasMoveAfter(id: IntentionId): boolean {
    return compareBytes(this.#lastNote, id) > 0;
  }

  /** Returns the note that ends a move. */
  noteOf(move: {
    firstCopy: IntentionId | undefined;
    moved: readonly RootWrite[];
    takenBack: readonly RootWrite[];
  }): weaver.SystemOp {
    const moveNote = {
      firstCopy: move.firstCopy ?? NONE,
      moved: this.#runsOf(move.moved),
      takenBack: this.#runsOf(move.takenBack),
    };
    // Read as a `SystemOp`, the note is an unknown field, which protobuf keeps.
    return { ...weaver.SystemOp.fromBinary(MoveOp.toBinary({ moveNote })), schema: 1 };
  }

  #runsOf(writes: readonly RootWrite[]): WriteRun[] {
    const chosen = new Set(writes);
    const runs: WriteRun[] = [];
    for (const chain of this.#writesByAuthor.values()) {
      const hasForked = this.#root.history.local.tips(chain[0]!.author).length > 1;
      for (const [at, write] of chain.entries()) {
        if (!chosen.has(write)) continue;
        const seq = BigInt(write.seq);
        if (!hasForked && at > 0 && chosen.has(chain[at - 1]!)) runs.at(-1)!.lastSeq = seq;
        else
          runs.push({
            author: write.author,
            firstSeq: seq,
            lastSeq: seq,
            forkedId: hasForked ? write.id : NONE,
          });
      }
    }
    return runs;
  }

  /** A run names sequence numbers, because the id of an unsent write can still change. */
  #writesIn({ author, firstSeq, lastSeq, forkedId }: WriteRun): RootWrite[] {
    const chain = this.#writesByAuthor.get(bytesKey(author)) ?? [];
    const writes = chain.slice(indexOfSeq(chain, Number(firstSeq)), indexOfSeq(chain, Number(lastSeq) + 1));
    return forkedId.length === 0 ? writes : writes.filter(({ id }) => equalBytes(id, forkedId));
  }
}

/** Returns the number of writes in the chain that have a lower sequence number. */
function indexOfSeq(chain: readonly RootWrite[], seq: number): number {
  let low = 0;
  let high = chain.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (chain[middle]!.seq < seq) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** In a type that merges and has no write rules, a writer can replace any value anyway. So moving it needs no further right. */
export function writersMoveAll({ loadMove, allows }: StoreType): boolean {
  return loadMove !== undefined && allows === undefined;
}

/** Whether `child` is a data child into which some data of `root` has moved. */
export function hasMovedInto(root: Store, child: Store): boolean {
  return root.parent === undefined && Iterator.from(child.system.ops()).some(({ op }) => moveNoteIn(op));
}

/** Whether the root has data that no node has moved yet, such as that of others on the node of a reader. */
export function hasUnmovedData(root: Store, child: Store): boolean {
  const notes = new MoveNotes(root, child);
  const isData = (id: IntentionId): boolean =>
    payloadOf(root, root.history.local.get(id)!.intention) !== undefined;
  return notes.writes.some(({ id }) => notes.movesOf(id).length === 0 && isData(id));
}

/** Undefined for any other op. */
export function moveNoteIn(op: weaver.SystemOp): MoveNote | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  return decodeMessage<MoveOp>(MoveOp, weaver.SystemOp.toBinary(op), "drop")?.moveNote;
}

function writesOf(root: Store): readonly RootWrite[] {
  const { local } = root.history;
  const listed = listedWrites.get(root);
  const known = listed && local.hasPosition(listed.position) ? listed : { position: NONE, writes: [] };
  const range = { since: known.position, until: local.position() };
  const later: RootWrite[] = [];
  for (let step = local.stepBack(range, NONE); step !== undefined; step = local.stepBack(range, step.next)) {
    const { id, author, seq } = step.intention;
    const op = decodeOps(step.intention)?.op;
    // The fence of a level has the form of a write, with a schema that no type has.
    if (op?.oneofKind === "app" && op.app.schema <= root.type.schema)
      later.push({ id: id.slice() as IntentionId, author: author.slice() as PubKey, seq });
  }
  const writes = [...known.writes, ...later.reverse()];
  listedWrites.set(root, { position: range.until, writes });
  return writes;
}
