/** Picks the changes of an import that a front end shows, and shortens their values. */
import { excerptsOf } from "@lattice/model/internal/excerpts";
import type { Json } from "../row.ts";
import { shownText } from "../shapes/bytes-text.ts";
import type { Change, Target } from "../targets/target.ts";

/** A list has this many changes of each kind, and this many fields of each row. */
const LISTED_COUNT_MAX = 20;

export interface ListedChange {
  readonly kind: Change["kind"];
  /** The id of the row, or the key. */
  readonly id: string;
  /** A key or an entry of a log has exactly one. */
  readonly values: readonly ListedValue[];
  /** The further fields of the row, which `values` leaves out. */
  readonly moreCount: number;
  /** Whether the change brings back something that was deleted. */
  readonly isRevived: boolean;
}

/** A side is undefined if there is no value. In a table it is JSON, unless it is shortened. */
export interface ListedValue {
  readonly field: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

export function listChanges(
  changes: readonly Change[],
  { shape, revived }: { shape: Target["shape"]; revived: readonly string[] },
): ListedChange[] {
  const counts = { add: 0, change: 0, delete: 0 };
  const listed = changes.filter(({ kind }) => ++counts[kind] <= LISTED_COUNT_MAX);
  const textOf = (value: Json): string =>
    shape === "table" ? JSON.stringify(value) : shownText(value as string);
  // An import writes in another order than that of the file. Deletions have no line.
  listed.sort((a, b) => (a.line ?? Number.MAX_VALUE) - (b.line ?? Number.MAX_VALUE));
  return listed.map((change) => {
    const fields = fieldsOf(change);
    const values = fields.slice(0, LISTED_COUNT_MAX).map((field) => listedValue(change, field, textOf));
    const id = shape === "table" ? change.id : shownText(change.id);
    const isRevived = revived.includes(change.id);
    return { kind: change.kind, id, values, moreCount: fields.length - values.length, isRevived };
  });
}

function fieldsOf({ kind, before, set, unset }: Change): string[] {
  return kind === "delete" ? [...(before?.fields.keys() ?? [])] : [...unset, ...set.keys()];
}

function listedValue({ before, set }: Change, field: string, textOf: (value: Json) => string): ListedValue {
  const [old, fresh] = [before?.fields.get(field), set.get(field)].map((value) =>
    value === undefined ? undefined : textOf(value),
  );
  const excerpts = excerptsOf(old ?? "", fresh ?? "");
  return { field, before: old && excerpts.before, after: fresh && excerpts.after };
}
