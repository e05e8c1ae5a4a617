/**
 * One move of data from a team's root store into its *data child*, the store that users see (data-child.md). Driver of
 * data-move-rules.ts. Only older software writes data to the root. A *note* in the child says which writes have moved.
 *
 * A write of the root is `due` if no move has copied it, and `doubled` if several have. It is `cut` if the removal of
 * its author has taken away its effect, so that its copy must be taken back. Keys and tables *merge* the root's values
 * into the child, and can correct the last two cases. Other types repeat each due write as it is.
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
import type { MovedOp, MovePlan, PlanMove } from "@lattice/store";
import { payloadOf, schemaOfWrite, whenKeyed, type Rewrite } from "@lattice/kernel/internal/copy-content";
import { recodeEach, rewriteOf, type NewHashes } from "../../../history/copy/copy-files.ts";
import { MoveNotes, writersMoveAll, type RootWrite } from "../../../history/copy/move-notes.ts";
import { kindOf, readyWrites, type Outcome } from "./data-move-rules.ts";

export interface TeamStores {
  readonly root: Store;
  readonly child: Store;
}

interface MoveOptions {
  readonly files: Files | undefined;
  readonly signal: AbortSignal;
}

/** A write of the root that is `due`, `doubled` or `cut`. */
interface Step extends MovedOp<object> {
  readonly write: RootWrite;
  /**
   * The write's own *schema*, the version of its type, if it is repeated as it is. Undefined for a type that merges,
   * and so makes new writes.
   */
  readonly schema: number | undefined;
}

export async function moveData(team: TeamStores, options: MoveOptions): Promise<Outcome> {
  const { root, child } = team;
  for (const store of [root, child]) await stateOf(store).readComplete(() => undefined, options);
  if (!isUsable(team)) return "blocked";
  // This first look only finds the files to prepare. The steps are read again after the last wait.
  const foreseen = writesToMove(team, new MoveNotes(root, child));
  if (foreseen.length === 0) return "done";

  const planMove = (await root.type.loadMove?.()) ?? repeatWrites;
  const files = root.type.files &&
    options.files && { source: await options.files.of(root), target: await options.files.of(child) };
  const newHashes: NewHashes = files ? await copyFilesToChild(files, foreseen, options.signal) : new Map();
  // Without an encryption key, `submit` would wait, and the writes would not enter the log in one step.
  await whenKeyed(child);
  if (!isUsable(team) || options.signal.aborted) return "blocked";

  const notes = new MoveNotes(root, child);
  const steps = writesToMove(team, notes);
  // A write waits for its files, except those that the root no longer shows, because the child will not need them.
  const shown = new Set(files?.source.referenced().map(({ hash }) => bytesKey(hash)));
  const lacksFile = ({ kind, payload }: Step): boolean =>
    kind === "due" && hashesIn(payload).some((hash) => shown.has(hash) && !newHashes.has(hash));
  const writes = steps.map((step) => ({
    ...step,
    lacksFile: lacksFile(step),
    neededSchema: step.schema ?? child.type.schemaOf?.(step.payload) ?? child.type.schema,
  }));
  // A write also waits until the child has its schema, and the outcome then makes the caller try again. An admin that
  // has always been alone (`isSoleAdmin`) need not wait, because its write raises the schema.
  const { ready, outcome } = readyWrites(writes, {
    schema: child.system.schemaNow(),
    isSoleAdmin: child.roster.isSoleAdmin,
  });
  await writeMove(team, { notes, steps: ready, planMove, rewrite: rewriteOf(newHashes) });
  return outcome;
}

function cutWritesOf(root: Store): Set<string> {
  return new Set(Iterator.from(stateOf(root).cutWrites()?.ids() ?? []).map(bytesKey));
}

function isUsable({ root, child }: TeamStores): boolean {
  if (!root.isOpen || !child.isOpen || root.gate.check("read") !== undefined) return false;
  const block = child.gate.check("read") ?? child.gate.check("write") ?? child.gate.check("automatic-write");
  return block === undefined && stateOf(child).isComplete;
}

function writesToMove(team: TeamStores, notes: MoveNotes): Step[] {
  const { root } = team;
  const merges = root.type.loadMove !== undefined;
  const cut = cutWritesOf(root);
  const steps = notes.writes.flatMap((write): Step[] => {
    const { id } = write;
    const isCut = cut.has(bytesKey(id));
    const kind = kindOf({
      isCut,
      isTakenBack: notes.isTakenBack(id),
      moveCount: notes.movesOf(id).length,
      merges,
    });
    if (kind === undefined) return [];
    const { intention } = root.history.local.get(id)!;
    const payload = kind === "cut" ? cutPayloadOf(root, intention) : payloadOf(root, intention);
    if (payload === undefined || !mayMove(team, { ...intention, payload })) return [];
    return [{ write, kind, payload, schema: merges ? undefined : schemaOfWrite(intention) }];
  });
  return steps.sort((a, b) => compareBytes(a.write.id, b.write.id));
}

/** `payloadOf` returns nothing for a write without effect, so the payload of a cut write is decoded here. */
function cutPayloadOf({ type }: Store, intention: Intention): object | undefined {
  const op = decodeOps(intention)?.op;
  const plain = op?.oneofKind === "app" ? openPayload(type, op.app, intention) : undefined;
  return plain && decodePayload(type, plain, "drop");
}

/**
 * A copy is this node's write, so a move must not bypass the type's rules on who may write what. In a type that merges
 * and has no such rules, a writer could set any value anyway. In any other, a writer moves only its own writes, and
 * only those that its role allows now. An admin moves all.
 */
function mayMove({ child }: TeamStores, op: Intention & { readonly payload: object }): boolean {
  const { roster, author, type } = child;
  if (roster.can(author, "admin") || writersMoveAll(type)) return true;
  return (
    equalBytes(op.author, author) &&
    type.allows?.({ ...op, role: "writer", people: [roster.person] }) !== false
  );
}

/** Copies the steps' files into the child, as far as this node has them. Returns their hashes in the child. */
async function copyFilesToChild(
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

/**
 * Writes the repairs, the copies and their note. All are in the log before the first `await`. A *repair* writes a
 * user's value again, to end its conflict with an outdated copy.
 */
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
    // A cut write matters only if a move came after it. That move may have copied it, or missed a value that it hid.
    ops: steps.filter(({ kind, write }) => kind !== "cut" || notes.hasMoveAfter(write.id)),
    isDue: (id) => due.has(bytesKey(id)),
    movesOf: (id) => notes.movesOf(id),
    moveThatMade: (write) => notes.moveThatMade(write),
  });

  const schemaByPayload = new Map(steps.map(({ payload, schema }) => [payload, schema]));
  const { local } = child.history;
  const writing: Promise<unknown>[] = [];
  let firstCopy: IntentionId | undefined;
  for (const [at, payload] of [...repairs, ...copies].entries()) {
    const { seq } = local.ownTip();
    const schema = schemaByPayload.get(payload);
    const copy = rewrite(payload);
    writing.push(schema === undefined ? child.submit(copy) : child.submitCopy(copy, schema));
    // `submit` has added the write to the log, unless it has failed. Then no note may say that the data has moved.
    const hasFailed = local.ownTip().seq === seq;
    if (hasFailed) return void (await Promise.all(writing));
    // The repairs come first, so this is the first copy. The note names it, to tell copies from users' writes.
    if (at === repairs.length) firstCopy = local.ownTip().id;
  }
  if (firstCopy !== undefined || moved.length + takenBack.length > 0)
    writing.push(child.submitNote(notes.noteOf({ firstCopy, moved, takenBack })));
  await Promise.all(writing);
}
