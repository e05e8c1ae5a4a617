/**
 * Calculates which intentions each member certainly has. Each intention references what its author had seen,
 * so a member's latest one shows what it had of every author at that time. It may have more now.
 */
import type { daemon } from "@lattice/proto";
import { parentsOf } from "../history/layout.ts";
import { toHex } from "../text/hex.ts";

export interface Knowledge {
  /** Public keys in hex, in the order of their first intention. */
  readonly authors: readonly string[];
  /** Sequence number of each author's last intention. */
  readonly tips: ReadonlyMap<string, number>;
  /** By member and author: how many of the author's intentions the member certainly has. */
  readonly known: ReadonlyMap<string, ReadonlyMap<string, number>>;
  /** By member: when it wrote its latest intention, in milliseconds since 1970. */
  readonly lastWriteMs: ReadonlyMap<string, number>;
}

/** Takes intentions in log order. References to others are ignored. */
export function knowledgeOf(intentions: readonly daemon.IntentionInfo[]): Knowledge {
  const authors = [...new Set(intentions.map(({ author }) => toHex(author)))];
  const place = new Map(authors.map((author, at) => [author, at]));
  const pasts = new Map<string, Int32Array>();
  const last = new Map<string, daemon.IntentionInfo>();
  for (const intention of intentions) {
    const author = toHex(intention.author);
    const past = new Int32Array(authors.length);
    for (const parent of parentsOf(intention)) pasts.get(parent)?.forEach((seq, at) => raise(past, at, seq));
    raise(past, place.get(author)!, Number(intention.seq));
    pasts.set(toHex(intention.id), past);
    const before = last.get(author);
    if (before === undefined || intention.seq > before.seq) last.set(author, intention);
  }
  const known = new Map<string, ReadonlyMap<string, number>>();
  for (const [holder, { id }] of last) {
    const past = pasts.get(toHex(id))!;
    known.set(holder, new Map(authors.map((author, at) => [author, past[at]!])));
  }
  return {
    authors,
    tips: new Map([...last].map(([author, { seq }]) => [author, Number(seq)])),
    known,
    lastWriteMs: new Map([...last].map(([author, { timestamp }]) => [author, Number(timestamp >> 16n)])),
  };
}

function raise(past: Int32Array, at: number, seq: number): void {
  if (seq > past[at]!) past[at] = seq;
}

/** Returns how many of an author's intentions the member may be missing; undefined if unknown. */
export function lagOf({ tips, known }: Knowledge, holder: string, author: string): number | undefined {
  const tip = tips.get(author);
  const seen = known.get(holder)?.get(author);
  if (tip === undefined || seen === undefined) return undefined;
  return tip - seen;
}
