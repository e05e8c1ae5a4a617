/** The one draft of a key, for an edit or for a combination of its versions. */
import { toHex } from "@lattice/model/internal/bytes";
import type { Head } from "./kv-messages.ts";

export interface ValueDraft {
  readonly text: string;
  /** The `conditionOf` the versions that the draft replaces. */
  readonly over: readonly string[];
  /** Says what the user should check in a combination. */
  readonly note?: string;
}

export function valueDraftKey(id: string, keyHex: string): string {
  return `value.${id}.${keyHex}`;
}

/** Returns the `if` of a write that must replace these versions and no others. */
export function conditionOf(heads: readonly Head[]): readonly string[] {
  return heads.length === 0 ? ["none"] : heads.map(({ hash }) => toHex(hash));
}
