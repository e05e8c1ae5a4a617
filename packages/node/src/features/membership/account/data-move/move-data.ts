/**
 * One move of data from a team's root into its data child (data-child.md).
 *
 * It first prepares the files. Then it reads both stores and writes the copies and their note, all in one step, so that
 * nothing changes in between and one flush has them all.
 */
import type { Files, StoreFiles } from "@lattice/files";
import { decodeOps, type Store } from "@lattice/kernel";
import { decodePayload, openPayload, stateOf } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  equalBytes,
  HASH_BYTES,
  type Intention,
  type IntentionId,
} from "@lattice/model";
import type { MovedOp, MovePlan, PlanMove, StoreType } from "@lattice/store";
import { payloadOf, whenKeyed, type Rewrite } from "../../../history/copy/copy-content.ts";
import { recodeEach, rewriteOf, type NewHashes } from "../../../history/copy/copy-files.ts";
import { MoveNotes, writersMoveAll, type RootWrite } from "../../../history/copy/move-notes.ts";

export interface TeamStores {
  readonly root: Store;
  readonly child: Store;
}

interface MoveOptions {
  readonly files: Files | undefined;
  /** Whether this is the one device that moves the data of a type without `loadMove`. */
  readonly isCaretaker: boolean;
  readonly signal: AbortSignal;
}

/** `blocked`: a store cannot be used now, or the child's schema is too low. */
type Outcome = "done" | "blocked" | "lacks-files";

interface Step extends MovedOp<object> {
  readonly write: RootWrite;
}

/**
 * A type without `loadMove` gets its writes once more, as if they were new. That is wrong for a write that names earlier
 * ones, or that takes away all that its author has seen.
 */
export function canMove({ loadMove, tracksSeen, replaceIds }: StoreType): boolean {
  return loadMove !== undefined || (tracksSeen !== true && replaceIds === undefined);
}

export async function moveData(team: TeamStores, options: MoveOptions): Promise<Outcome> {
  const { root, child } = team;
  // Two nodes that repeat a write while apart would double it.
  if (root.type.loadMove === undefined && !options.isCaretaker) return "done";
  for (const store of [root, child]) await stateOf(store).readComplete(() => undefined, options);
  if (!isUsable(team)) return "blocked";
  const foreseen = stepsOf(team, new MoveNotes(root, child));
  if (foreseen.length === 0) return "done";

  const planMove = (await root.type.loadMove?.()) ?? repeatWrites;
  const files = root.type.files &&
    options.files && { source: await options.files.of(root), target: await options.files.of(child) };
  const newHashes: NewHashes = files ? await carryFiles(files, foreseen, options.signal) : new Map();
  await whenKeyed(child);
  if (!isUsable(team) || options.signal.aborted) return "blocked";

  const notes = new MoveNotes(root, child);
  const steps = stepsOf(team, notes);
  // A file that the root no longer shows is not needed.
  const shown = new Set(files?.source.referenced().map(({ hash }) => bytesKey(hash)));
  const lacksFile = ({ kind, payload }: Step): boolean =>
    kind === "due" && hashesIn(payload).some((hash) => shown.has(hash) && !newHashes.has(hash));
  const ready = steps.filter((step) => !lacksFile(step) && fitsSchema(child, step));
  await writeMove(team, { notes, steps: ready, planMove, rewrite: rewriteOf(newHashes) });
  if (ready.length === steps.length) return "done";
  return steps.some(lacksFile) ? "lacks-files" : "blocked";
}

function cutWritesOf(root: Store): Set<string> {
  return new Set(Iterator.from(stateOf(root).cutWrites()?.ids() ?? []).map(bytesKey));
}

function isUsable({ root, child }: TeamStores): boolean {
  if (!root.isOpen || !child.isOpen || root.gate.check("read") !== undefined) return false;
  const block = child.gate.check("read") ?? child.gate.check("write") ?? child.gate.check("automatic-write");
  return block === undefined && stateOf(child).isComplete;
}

/** The writes of the root that this node has to look at, in the order of their ids. */
function stepsOf(team: TeamStores, notes: MoveNotes): Step[] {
  const { root } = team;
  const merges = root.type.loadMove !== undefined;
  const cut = cutWritesOf(root);
  const steps = notes.writes.flatMap((write): Step[] => {
    const kind = kindOf(write, notes, cut);
    if (kind === undefined || (kind !== "due" && !merges)) return [];
    const { intention } = root.history.local.get(write.id)!;
    const payload = kind === "cut" ? cutPayloadOf(root, intention) : payloadOf(root, intention);
    return payload !== undefined && mayMove(team, { ...intention, payload })
      ? [{ write, kind, payload }]
      : [];
  });
  return steps.sort((a, b) => compareBytes(a.write.id, b.write.id));
}

function kindOf({ id }: RootWrite, notes: MoveNotes, cut: ReadonlySet<string>): Step["kind"] | undefined {
  if (cut.has(bytesKey(id))) return notes.isTakenBack(id) ? undefined : "cut";
  const { length } = notes.movesOf(id);
  return length === 0 ? "due" : length > 1 ? "doubled" : undefined;
}

function cutPayloadOf({ type }: Store, intention: Intention): object | undefined {
  const op = decodeOps(intention)?.op;
  const plain = op?.oneofKind === "app" ? openPayload(type, op.app, intention) : undefined;
  return plain && decodePayload(type, plain, "drop");
}

/** In a type with write rules, a writer moves only its own writes, and only those that its role allows now. */
function mayMove({ child }: TeamStores, op: Intention & { readonly payload: object }): boolean {
  const { roster, author, type } = child;
  if (roster.can(author, "admin") || writersMoveAll(type)) return true;
  return (
    equalBytes(op.author, author) &&
    type.allows?.({ ...op, role: "writer", people: [roster.person] }) !== false
  );
}

function fitsSchema({ type, system, roster }: Store, { payload }: Step): boolean {
  return (type.schemaOf?.(payload) ?? type.schema) <= system.schemaNow() || roster.isSoleAdmin;
}

/** Gives the child those files of the steps that this node has. */
async function carryFiles(
  files: { readonly source: StoreFiles; readonly target: StoreFiles },
  steps: readonly Step[],
  signal: AbortSignal,
): Promise<NewHashes> {
  const named = new Set(steps.flatMap(({ kind, payload }) => (kind === "due" ? hashesIn(payload) : [])));
  // After a cut, the root may show the file of any earlier write again.
  const hasCut = steps.some(({ kind }) => kind === "cut");
  const held = (await files.source.status()).files.filter(
    ({ file, isHere }) => isHere && (hasCut || named.has(bytesKey(file.hash))),
  );
  const newHashes = await recodeEach(files, held, signal);
  await files.target.flush();
  return newHashes;
}

/** Returns the `bytesKey` of each value in a payload that may be the hash of a file. */
function hashesIn(value: unknown): string[] {
  if (value instanceof Uint8Array) return value.length === HASH_BYTES ? [bytesKey(value)] : [];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(hashesIn) : [];
}

function repeatWrites({ ops }: Parameters<PlanMove<object>>[0]): MovePlan<object> {
  return { copies: ops.map(({ payload }) => payload), repairs: [] };
}

interface Writing {
  readonly notes: MoveNotes;
  readonly steps: readonly Step[];
  readonly planMove: PlanMove<object>;
  readonly rewrite: Rewrite;
}

/** Everything is in the log before the first `await`. */
async function writeMove(
  { root, child }: TeamStores,
  { notes, steps, planMove, rewrite }: Writing,
): Promise<void> {
  const writesOf = (kind: Step["kind"]): RootWrite[] =>
    steps.flatMap((step) => (step.kind === kind ? step.write : []));
  const moved = writesOf("due");
  const takenBack = writesOf("cut");
  const due = new Set(moved.map(({ id }) => bytesKey(id)));
  const { copies, repairs } = planMove({
    author: child.author,
    root: stateOf(root).tables,
    child: stateOf(child).tables,
    // A cut write that was never moved matters only if it may have hidden a value from an earlier move.
    ops: steps.filter(({ kind, write }) => kind !== "cut" || notes.hasMoveAfter(write.id)),
    isDue: (id) => due.has(bytesKey(id)),
    movesOf: (id) => notes.movesOf(id),
    moveThatMade: (write) => notes.moveThatMade(write),
  });

  const { local } = child.history;
  const writing: Promise<unknown>[] = [];
  let firstCopy: IntentionId | undefined;
  for (const [at, payload] of [...repairs, ...copies].entries()) {
    const { seq } = local.ownTip();
    writing.push(child.submit(rewrite(payload)));
    // `submit` has added the write to the log, unless it has failed. Then no note may say that the data has moved.
    if (local.ownTip().seq === seq) return void (await Promise.all(writing));
    if (at === repairs.length) firstCopy = local.ownTip().id;
  }
  if (firstCopy !== undefined || moved.length + takenBack.length > 0)
    writing.push(child.submitNote(notes.noteOf({ firstCopy, moved, takenBack })));
  await Promise.all(writing);
}
