/** The methods for editors. They run those of `lattice:yjs`, with a context that translates the ops. */
import { LatticeError } from "@lattice/model";
import type { Cache, Change, Gap, Op, QueryContext, StateReader, StreamContext } from "@lattice/store";
import type { DocumentOp } from "@lattice/yjs/internal";
import { push, setAwareness, watch } from "@lattice/yjs/internal/editing";
import type {
  FollowTextRequest,
  PushTextRequest,
  RowsOp,
  SetCursorRequest,
  TextEvent,
} from "../gen/lattice/rows/v1/rows.ts";
import { TEXT_COUNT_MAX } from "../limits.ts";
import { checkFieldName } from "../names.ts";
import { rowKey, type RowName } from "../state/keys.ts";
import { RowDraft } from "../write/row-draft.ts";
import { opOf, type Context } from "../write/submit.ts";
import { documentName, documentOpOf, textFieldsOf, textWriteOf } from "./document-name.ts";

type Place = RowName & { readonly field: string };

export async function pushText(context: Context, request: PushTextRequest): Promise<object> {
  const { read, author, role } = context;
  const draft = draftOf(read, request);
  draft.assertExists();
  const fields = textFieldsOf(read, draft.stored);
  if (fields.length === TEXT_COUNT_MAX && !fields.includes(request.field))
    throw new LatticeError("too-large", `${draft.label} may have at most ${TEXT_COUNT_MAX} rich texts`);
  // Each op needs a new draft, so that it supersedes the one before.
  const submit = (op: DocumentOp) => {
    const next = new RowDraft(read, request);
    next.addText(textWriteOf(op));
    return context.submit(opOf([next.write()!]));
  };
  await push(
    { ...forDocuments(context), author, role, submit },
    documentName(draft.stored, request.field),
    request.update,
  );
  return {};
}

export function setCursor({ read, presence }: QueryContext<RowsOp>, request: SetCursorRequest): object {
  setAwareness(presence, { ...request, name: currentText(read, request).name });
  return {};
}

/**
 * An editor may come before the row, and then waits with an empty text. It stays through a deletion, which may be undone. But
 * it must not go on with a new row of the same id, because it would send the old text to it.
 */
export async function* followText(
  context: StreamContext<RowsOp, string>,
  request: FollowTextRequest,
  signal: AbortSignal,
): AsyncIterable<TextEvent> {
  const key = rowKey(request);
  for (let isOutdated = true; isOutdated;) {
    isOutdated = false;
    let text = currentText(context.read, request);
    const { name } = text;
    async function* translated(
      changes: AsyncIterable<Change<string> | Gap>,
    ): AsyncIterable<Change<string> | Gap> {
      for await (const change of changes) {
        if (change.kind === "change" && !change.events.includes(key)) continue;
        const now = currentText(context.read, request);
        isOutdated = now.exists && now.name !== name;
        if (isOutdated) return;
        if (now.exists) text = now;
        yield change.kind === "gap" ? change : { ...change, events: [name] };
      }
    }
    const changes = (until: AbortSignal) => translated(context.changes(until));
    const inner = {
      ...forDocuments(context),
      position: context.position,
      opsSince: () => undefined,
      changes,
    };
    yield* watch(inner, { ...request, name }, signal);
    if (isOutdated && text.exists)
      throw new LatticeError(
        "not-found",
        `a new row has replaced the row "${request.id}" of "${request.table}": open its text again`,
      );
  }
}

/** If the row does not exist, the text is the one that an insertion would start. */
function currentText(read: StateReader, place: Place): { readonly name: string; readonly exists: boolean } {
  const { stored, isDeleted } = draftOf(read, place);
  const generation = (stored.generation + Number(isDeleted)) >>> 0;
  return { name: documentName({ ...place, generation }, place.field), exists: stored.exists };
}

function draftOf(read: StateReader, place: Place): RowDraft {
  checkFieldName(place.field);
  return new RowDraft(read, place);
}

function forDocuments({ read, presence, cached }: QueryContext<RowsOp>): QueryContext<DocumentOp> {
  return { read, presence, op: () => undefined, cached: (cache) => cached(forRows(cache)) };
}

const caches = new WeakMap<object, Cache<RowsOp, unknown>>();

function forRows<Value>(cache: Cache<DocumentOp, Value>): Cache<RowsOp, Value> {
  if (!caches.has(cache)) {
    const update = (value: unknown, op: Op<RowsOp>): void => {
      for (const row of op.payload.rows)
        for (const text of row.texts)
          cache.update!(value as Value, { ...op, payload: documentOpOf(row, text) });
    };
    caches.set(cache, { build: cache.build, ...(cache.update && { update }) });
  }
  return caches.get(cache) as Cache<RowsOp, Value>;
}
