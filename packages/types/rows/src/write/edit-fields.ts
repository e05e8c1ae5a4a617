/** Applies the values, files, removals and sets of one change of `Write` to a draft. Core; no I/O. */
import { bytesKey, equalBytes } from "@lattice/model";
import { Change_Kind, type Change, type SetChange } from "../gen/lattice/rows/v1/rows.ts";
import { parseJson, parseObject } from "../json.ts";
import { checkFieldName } from "../names.ts";
import { REMOVED } from "../state/content.ts";
import { SEEN_FIELD } from "../state/keys.ts";
import { contentsOf, elementOf } from "./contents.ts";
import type { RowDraft, Scope } from "./row-draft.ts";

/** `author` is this device. */
export function editFields(draft: RowDraft, change: Change, author: Uint8Array): void {
  const { kind, fields, files, unset, sets, seen, expected } = change;
  const contents = contentsOf({ values: parseObject(fields, "the fields"), files, unset });
  const expectedContents =
    expected &&
    contentsOf({ values: parseObject(expected.fields, "the expected fields"), files: expected.files });
  const seenScope = seen && scopeOfSeen(seen.ids, author);
  const isUndo = expected?.isUndo === true;

  const setField = (field: string, content: string): void => {
    if (expectedContents === undefined) return draft.set(field, content, seenScope);
    // A field that `expected` leaves out must be absent. A set with elements hides the field, which then does not
    // show the expected content either.
    const expectedContent = expectedContents.get(field) ?? REMOVED;
    const isAsExpected = draft.content(field) === expectedContent && draft.elements(field).size === 0;
    if (!isAsExpected) return;
    if (isUndo) return draft.replaceOwn(field, content, author);
    // Concurrent versions with another content are the work of others, so they stay.
    const expectedScope: Scope = (heads) => heads.filter((head) => head.content === expectedContent);
    draft.set(field, content, seenScope ?? expectedScope);
  };

  // This order lets one change turn a value into a set, or a set into a value. Removals come first, because removing
  // a field also empties its set. Values come last, because a conditional one is set only once the set is empty.
  // `unset` may name a field twice. `contents` has the removals too, so the last loop skips them.
  for (const field of new Set(unset)) setField(field, REMOVED);
  for (const set of sets) editSet(draft, isUndo ? withoutElementsOfOthers(draft, set, author) : set, kind);
  for (const [field, content] of contents) if (content !== REMOVED) setField(field, content);
}

/** An undo must not remove such an element. Nor may it add one again, which would make it this device's to remove. */
function withoutElementsOfOthers(draft: RowDraft, set: SetChange, author: Uint8Array): SetChange {
  const { field } = set;
  // The marks of a delete are not anybody's work.
  if (field === SEEN_FIELD) return set;
  const isOwn = (element: string): boolean =>
    draft.authorsOfElement(field, element).every((each) => equalBytes(each, author));
  return { field, add: set.add.filter(isOwn), remove: set.remove.filter(isOwn) };
}

function editSet(draft: RowDraft, { field, add, remove }: SetChange, kind: Change_Kind): void {
  checkFieldName(field);
  const checked = (json: string): string => elementOf(field, parseJson(json, `an element of "${field}"`));
  for (const json of remove) draft.remove(field, checked(json));
  for (const json of add) {
    // An update writes even an element that the set has, so that it wins over a concurrent removal. The other kinds do
    // not: an app may repeat an upsert at each start, which must not write each time.
    if (kind === Change_Kind.UPDATE) draft.renew(field, checked(json));
    else draft.add(field, checked(json));
  }
}

/**
 * Chooses the concurrent writes of a field that the user has seen, and this device's own. Readers get writes with equal
 * contents as one version with one id, so seeing one of them is seeing all.
 */
function scopeOfSeen(ids: readonly Uint8Array[], author: Uint8Array): Scope {
  const seenIds = new Set(ids.map(bytesKey));
  return (heads) => {
    const seenContents = new Set(
      heads.filter(({ head }) => seenIds.has(bytesKey(head.id))).map(({ content }) => content),
    );
    return heads.filter(({ head, content }) => seenContents.has(content) || equalBytes(head.author, author));
  };
}
