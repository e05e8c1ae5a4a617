/** Splits large updates into several writes, and joins their rows again. */
import { concatBytes } from "@lattice/store";
import type { DocumentOp, UpdateRow } from "./gen/lattice/yjs/v1/yjs.ts";
import { GROUP_BYTES, KEPT_GROUPS_MAX, PART_BYTES_MAX } from "./limits.ts";

export interface StoredUpdate extends UpdateRow {
  readonly isCut: boolean;
}

export interface Joined {
  readonly updates: readonly StoredUpdate[];
  /** Groups whose other parts may still arrive. */
  readonly openGroups: Uint8Array[];
}

export function opsOf(whole: DocumentOp): DocumentOp[] {
  const pieces = piecesOf(whole.update);
  if (pieces.length === 1) return [whole];
  const group = crypto.getRandomValues(new Uint8Array(GROUP_BYTES));
  return pieces.map((update, index) => ({ ...whole, update, part: { group, index, count: pieces.length } }));
}

export function piecesOf(bytes: Uint8Array): Uint8Array[] {
  return Array.from({ length: Math.ceil(bytes.length / PART_BYTES_MAX) }, (_, index) =>
    bytes.subarray(index * PART_BYTES_MAX, (index + 1) * PART_BYTES_MAX),
  );
}

/** An author writes the parts of an update in order and with nothing in between, so each has at most one open group. */
export function joinParts(rows: readonly StoredUpdate[]): Joined {
  const updates: StoredUpdate[] = [];
  const groups = new Map<string, Uint8Array[]>();
  const openByAuthor = new Map<string, Uint8Array>();
  for (const row of rows) {
    if (row.part === undefined) {
      updates.push(row);
      continue;
    }
    const { group, index, count } = row.part;
    const author = row.author.join();
    const key = `${author}/${group.join()}`;
    const pieces = groups.get(key) ?? [];
    if (index !== pieces.length) continue;
    pieces.push(row.update);
    groups.set(key, pieces);
    if (pieces.length < count) openByAuthor.set(author, group);
    else {
      openByAuthor.delete(author);
      groups.delete(key);
      updates.push({ ...row, update: concatBytes(...pieces) });
    }
  }
  return { updates, openGroups: [...openByAuthor.values()].slice(-KEPT_GROUPS_MAX) };
}
