/** Formats the changes and conflicts of an import, as a list for people and as JSON. */
import { cutText } from "@lattice/model";
import {
  shownText,
  type Conflict,
  type Counts,
  type ListedChange,
  type ListedValue,
  type Target,
} from "@lattice/transfer";
import { jsonOfWord } from "../../fields/json-words.ts";
import type { Json } from "../../fields/json.ts";
import { alignRows } from "../../print/table.ts";
import { escapeText } from "../../print/text.ts";

type Shape = Target["shape"];

const ACTIONS = { change: "changed", delete: "deleted", add: "added" } as const;
const REVIVED_REMARK = "was deleted";
/** The values of a row that is added or deleted share one line, of this many characters. */
const ROW_LENGTH_MAX = 100;

/** The changes that replace something come first. */
export function changeLines(
  listed: readonly ListedChange[],
  { counts, shape }: { counts: Counts; shape: Shape },
): string[] {
  const rows = (["change", "delete", "add"] as const).flatMap((kind) => {
    const changes = listed.filter((each) => each.kind === kind);
    const moreCount = counts[ACTIONS[kind]] - changes.length;
    const more = changes.length > 0 && moreCount > 0 ? [[kind, `and ${moreCount} more`]] : [];
    return [...changes.flatMap((change) => rowsOf(change, shape)), ...more];
  });
  return alignRows(rows.map((cells) => cells.map(escapeText)));
}

function rowsOf({ kind, id, values, moreCount, isRevived }: ListedChange, shape: Shape): string[][] {
  const texts = values.map((value) => {
    const label = shape === "table" ? `${value.field}: ` : "";
    return label + (kind === "change" ? changeText(value) : (value.after ?? value.before));
  });
  if (moreCount > 0) texts.push(`and ${moreCount} more`);
  const lines = kind === "change" ? texts : [cutText(texts.join(", "), ROW_LENGTH_MAX, () => 1)];
  // An entry of a log gets its id only when it is written.
  const start = shape === "log" ? [kind] : [kind, id];
  return lines.map((line) => [...start, isRevived ? `${line}  (${REVIVED_REMARK})` : line]);
}

function changeText({ before, after }: ListedValue): string {
  // The value of a key has no quotes, so an empty one needs a word.
  return [before, after].map((side) => (side === "" ? "(empty)" : (side ?? "(none)"))).join(" -> ");
}

export function jsonOfChange(change: ListedChange, shape: Shape): Json {
  return {
    action: ACTIONS[change.kind],
    ...(shape === "keys" && { key: change.id }),
    ...(shape === "table" ? jsonOfRow(change) : sidesOf(change.values[0]!, (text) => text)),
    ...(change.isRevived && { remark: REVIVED_REMARK }),
  };
}

function jsonOfRow({ id, values, moreCount }: ListedChange): Record<string, Json> {
  const fields = values.map((value) => ({
    name: value.field,
    ...sidesOf(value, (text) => (text === "null" ? null : (jsonOfWord(text) ?? text))),
  }));
  return { id, fields, ...(moreCount > 0 && { more_field_count: moreCount }) };
}

function sidesOf({ before, after }: ListedValue, read: (text: string) => Json): Record<string, Json> {
  return {
    ...(before !== undefined && { old: read(before) }),
    ...(after !== undefined && { new: read(after) }),
  };
}

/** A side without a value has no entry, because null is a value. */
export function jsonOfConflict(conflict: Conflict, shape: Shape): Json {
  const entries = Object.entries(shape === "table" ? conflict : keyConflict(conflict));
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function keyConflict(conflict: Conflict): object {
  const key = shownText(conflict.id);
  if (conflict.kind === "row-overtaken") return { kind: "key-overtaken", key };
  const [file, store] = [conflict.file, conflict.table].map((side) => side && shownText(side as string));
  const kind = conflict.kind === "row-deleted" ? "key-deleted" : "key-changed";
  return { kind, key, line: conflict.line, file, store };
}
