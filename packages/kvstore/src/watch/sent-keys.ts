/**
 * What a watcher has sent of the state, without the values. Each page becomes one array that is searched in place, because an
 * object for each key would cost more than reading the state.
 *
 *   entry  flags u8 ‖ winner's id [40] ‖ winner's author [32] ‖ shown id [40] ‖ key
 */
import { compareBytes, ID_BYTES, PUBKEY_BYTES, type IntentionId, type PubKey } from "@lattice/model";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { SENT_COUNT_MAX } from "../limits.ts";
import type { KeyRow } from "../pagination.ts";
import type { Head } from "../registers/head.ts";

export interface Sent {
  readonly winner: Pick<Head, "id" | "author">;
  readonly shown: Pick<Head, "id">;
  readonly conflicted: boolean;
}

const CONFLICTED = 1;
const SHOWS_LOSER = 2;
const FORGOTTEN = 4;

const AUTHOR_AT = 1 + ID_BYTES;
const SHOWN_AT = AUTHOR_AT + PUBKEY_BYTES;
const KEY_AT = SHOWN_AT + ID_BYTES;

interface Page {
  readonly bytes: Uint8Array;
  /** Where each entry starts, and where the last one ends. */
  readonly starts: Uint32Array;
}

export class SentKeys {
  /** The latest first. */
  readonly #pages: Page[] = [];
  #count = 0;

  /** The rows must be in the order of their keys. Forgets the oldest pages beyond `SENT_COUNT_MAX` keys. */
  add(rows: readonly KeyRow[]): void {
    if (rows.length === 0) return;
    const starts = new Uint32Array(rows.length + 1);
    rows.forEach(([key], at) => (starts[at + 1] = starts[at]! + KEY_AT + key.length));
    const bytes = new Uint8Array(starts[rows.length]!);
    rows.forEach(([key, { winner, shown, conflicted }], at) => {
      const start = starts[at]!;
      bytes[start] = (conflicted ? CONFLICTED : 0) | (shown === winner ? 0 : SHOWS_LOSER);
      bytes.set(winner.id, start + 1);
      bytes.set(winner.author, start + AUTHOR_AT);
      if (shown !== winner) bytes.set(shown.id, start + SHOWN_AT);
      bytes.set(key, start + KEY_AT);
    });
    this.#pages.unshift({ bytes, starts });
    this.#count += rows.length;
    while (this.#count > SENT_COUNT_MAX) this.#count -= this.#pages.pop()!.starts.length - 1;
  }

  get(key: Uint8Array): Sent | undefined {
    const entry = this.#find(key);
    if (entry === undefined || entry[0]! & FORGOTTEN) return undefined;
    const winner = {
      id: entry.subarray(1, AUTHOR_AT) as IntentionId,
      author: entry.subarray(AUTHOR_AT, SHOWN_AT) as PubKey,
    };
    const shown = entry[0]! & SHOWS_LOSER ? { id: entry.subarray(SHOWN_AT, KEY_AT) as IntentionId } : winner;
    return { winner, shown, conflicted: (entry[0]! & CONFLICTED) !== 0 };
  }

  forget(key: Uint8Array): void {
    const entry = this.#find(key);
    if (entry !== undefined) entry[0]! |= FORGOTTEN;
  }

  #find(key: Uint8Array): Uint8Array | undefined {
    for (const { bytes, starts } of this.#pages) {
      const compare = (at: number): number =>
        compareBytes(key, bytes.subarray(starts[at]! + KEY_AT, starts[at + 1]));
      const last = starts.length - 2;
      if (compare(0) < 0 || compare(last) > 0) continue;
      const found = partitionPoint(0, last, (at) => compare(at) > 0);
      if (compare(found) === 0) return bytes.subarray(starts[found], starts[found + 1]);
    }
    return undefined;
  }
}
