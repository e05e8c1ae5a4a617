/**
 * The methods with which an editor works on a rich text in a row: `PushText`, `FollowText` and `SetCursor`.
 *
 * A rich text is a document of `lattice:yjs`, so they run that type's methods, with a context that translates between
 * the two types. The name of the document has the row's *generation*, which rises when a new row takes the id of a
 * deleted one. So each call looks up the present name.
 */
import { LatticeError } from "@lattice/model";
import type {
  Cache,
  Change,
  Gap,
  Op,
  QueryContext,
  StateReader,
  StreamContext,
  Submitted,
} from "@lattice/store";
import type { DocumentOp } from "@lattice/yjs/internal";
import { push, setAwareness, watch } from "@lattice/yjs/internal/editing";
import type {
  FollowTextRequest,
  PushTextReply,
  PushTextRequest,
  RowsOp,
  SetCursorRequest,
  TextEvent,
} from "../gen/lattice/rows/v1/rows.ts";
import { TEXT_COUNT_MAX } from "../limits.ts";
import { checkFieldName } from "../names.ts";
import { hiddenError, namedOrStored } from "../parents/stored-relations.ts";
import { rowKey, type RowName } from "../state/keys.ts";
import { DraftTree } from "../write/draft-tree.ts";
import { RowDraft } from "../write/row-draft.ts";
import { opOf, type Context } from "../write/submit.ts";
import { documentName, documentOpOf, textFieldsOf, textWriteOf } from "./document-name.ts";

type TextField = RowName & { readonly field: string };

interface CurrentDocument {
  readonly name: string;
  readonly rowExists: boolean;
}

/** The document that one round of `followText` watches, and what the writes to its row have shown since. */
interface Watched {
  readonly name: string;
  /** Whether the row has existed with this document. If so, the editor may have its text. */
  hasExisted: boolean;
  /** Whether the row now exists with another document. */
  isOutdated: boolean;
}

export async function pushText(context: Context, request: PushTextRequest): Promise<PushTextReply> {
  const { read, author, role } = context;
  const draft = checkedDraft(read, request);
  draft.assertExists();
  const relations = namedOrStored(context, request.relations ?? [], [request]);
  const parent = new DraftTree(context, relations).hidingParentOf(draft);
  if (parent !== undefined) throw hiddenError(request, parent);
  const fields = textFieldsOf(read, draft.stored);
  // `textFieldsOf` lists at most that many, so `===` also catches a row that has more.
  if (fields.length === TEXT_COUNT_MAX && !fields.includes(request.field))
    throw new LatticeError("too-large", `${draft.label} may have at most ${TEXT_COUNT_MAX} rich texts`);

  // A push can submit several ops, and each is also a write to the row. Each gets a new draft, which sees the op before
  // it, so that it replaces that op and is not concurrent with it. A draft with a text always has a write.
  let last: Promise<Submitted> | undefined;
  const submit = (op: DocumentOp) => {
    const next = new RowDraft(read, request);
    next.addText(textWriteOf(op));
    last = context.submit(opOf([next.write()!]));
    return last;
  };
  await push(
    { ...documentContext(context), author, role, submit },
    documentName(draft.stored, request.field),
    request.update,
  );
  return last === undefined ? {} : { write: (await last).id };
}

/** Cursors are presence, which Yjs calls awareness. Nothing is written, so the row need not exist. */
export function setCursor({ read, presence }: QueryContext<RowsOp>, request: SetCursorRequest): object {
  setAwareness(presence, { ...request, name: currentDocument(read, request).name });
  return {};
}

/**
 * An editor may open the text of a row that does not exist, and then waits with an empty text. The stream also outlives
 * a deletion of the row, because that may be undone. If the row then exists with another document than the watched one,
 * there are two cases:
 *
 *   - The editor has only waited, for example on a deleted row that is then restored. The stream starts again
 *     with that document.
 *   - A new row has replaced the editor's. The stream fails, because the editor would send the old text to the new row.
 */
export async function* followText(
  context: StreamContext<RowsOp, string>,
  request: FollowTextRequest,
  signal: AbortSignal,
): AsyncIterable<TextEvent> {
  for (;;) {
    const { name, rowExists } = currentDocument(context.read, request);
    const watched: Watched = { name, hasExisted: rowExists, isOutdated: false };
    const watchContext = {
      ...documentContext(context),
      position: context.position,
      // The type of the context requires this and `position`, but `watch` calls neither.
      opsSince: () => undefined,
      changes: (until: AbortSignal) => documentChanges(context.changes(until), { context, request, watched }),
    };
    yield* watch(watchContext, { ...request, name }, signal);

    // Unless the document is outdated, the watch has ended because the stream was stopped.
    if (!watched.isOutdated) return;
    if (watched.hasExisted)
      throw new LatticeError(
        "not-found",
        `a new row has replaced the row "${request.id}" of "${request.table}": open its text again`,
      );
  }
}

/**
 * Translates the store's changes, whose events name rows, to those of `lattice:yjs`, whose events name documents. It
 * keeps `watched` current, and ends when that is outdated, which also ends the watch.
 */
async function* documentChanges(
  changes: AsyncIterable<Change<string> | Gap>,
  { context, request, watched }: { context: QueryContext<RowsOp>; request: TextField; watched: Watched },
): AsyncIterable<Change<string> | Gap> {
  const key = rowKey(request);
  for await (const change of changes) {
    // A gap stands for changes that were dropped, so it may concern this row.
    if (change.kind === "change" && !change.events.includes(key)) continue;

    const now = currentDocument(context.read, request);
    // If the row is deleted, `now` names the document of its next generation. That does not count, because the row may
    // still be restored.
    watched.isOutdated = now.rowExists && now.name !== watched.name;
    if (watched.isOutdated) return;
    if (now.rowExists) watched.hasExisted = true;
    yield change.kind === "gap" ? change : { ...change, events: [watched.name] };
  }
}

/**
 * If the row does not exist, the document is the one that an insertion would start: that of the next generation if the
 * row is deleted, and of generation 0 if it was never written.
 */
function currentDocument(read: StateReader, text: TextField): CurrentDocument {
  const { stored, isDeleted } = checkedDraft(read, text);
  // An op has 32 bits for the generation, and another writer may have stored the highest number. So it wraps around.
  const generation = (stored.generation + Number(isDeleted)) >>> 0;
  return { name: documentName({ ...text, generation }, text.field), rowExists: stored.exists };
}

/**
 * A *draft* is a row with the changes of a command, and is also used here just to read the row. It checks the table and
 * the id itself.
 */
function checkedDraft(read: StateReader, text: TextField): RowDraft {
  checkFieldName(text.field);
  return new RowDraft(read, text);
}

/**
 * Makes the context that `lattice:yjs` expects. Both types share the state and the presence. `op` looks up an op in the
 * log, and finds none here, because the log has no ops of `lattice:yjs`.
 */
function documentContext({ read, presence, cached }: QueryContext<RowsOp>): QueryContext<DocumentOp> {
  return { read, presence, op: () => undefined, cached: (cache) => cached(cacheForRows(cache)) };
}

/**
 * Has the result of `cacheForRows` for each cache. A `Cache` only describes how to build and update a value, and each
 * store keeps its own value under the identity of that object. A new object for each call would never find the value
 * again. So each is made once, and all stores share it.
 */
const translatedCaches = new WeakMap<object, Cache<RowsOp, unknown>>();

/** Returns a cache that passes the edits of rich texts in each op on to a cache of `lattice:yjs`. */
function cacheForRows<Value>(cache: Cache<DocumentOp, Value>): Cache<RowsOp, Value> {
  if (!translatedCaches.has(cache)) {
    const update = (value: unknown, op: Op<RowsOp>): void => {
      for (const row of op.payload.rows)
        for (const text of row.texts)
          cache.update!(value as Value, { ...op, payload: documentOpOf(row, text) });
    };
    translatedCaches.set(cache, { build: cache.build, ...(cache.update && { update }) });
  }
  return translatedCaches.get(cache) as Cache<RowsOp, Value>;
}
