/** The one draft of a key, for an edit or for a merge of its versions. */
import { naturalForm, writeBytes, type BytesForm } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import type { Head } from "./kv-messages.ts";

export interface ValueDraft {
  readonly text: string;
  readonly form: BytesForm;
  /** The `conditionOf` the versions that the draft replaces. */
  readonly over: readonly string[];
}

export function valueDraftKey(id: string, keyHex: string): string {
  return `value.${id}.${keyHex}`;
}

/** Returns the `if` of a write that must replace these versions and no others. */
export function conditionOf(heads: readonly Head[]): readonly string[] {
  return heads.length === 0 ? ["none"] : heads.map(({ hash }) => toHex(hash));
}

/** Has all values below each other, so that the user can combine them. */
export function mergeDraft(heads: readonly Head[]): ValueDraft {
  const values = heads.flatMap(({ value, file }) =>
    value === undefined || file !== undefined ? [] : [value],
  );
  const form = values.every((value) => naturalForm(value) === "text") ? "text" : "hex";
  return { text: values.map((value) => writeBytes(value, form)).join("\n"), form, over: conditionOf(heads) };
}
