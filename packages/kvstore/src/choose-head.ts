/** Finds heads by the first hex digits of their hashes. */
import type { Head } from "./registers/head.ts";
import { idHash, LatticeError, toHex } from "@lattice/model";
import { shortHash } from "@lattice/model/internal/short-form";
import { isSameContent } from "./content.ts";
import { formatBytes } from "./format-bytes.ts";
import { HEAD_COUNT_MAX } from "./limits.ts";

/** The condition that the key must not exist. */
const NONE = "none";

export interface HeadsOfKey {
  readonly key: Uint8Array;
  /** The winner first. */
  readonly heads: readonly Head[];
}

/** Returns the head whose hash starts with `prefix`. Throws `not-found` or `ambiguous`. */
export function chooseHead(of: HeadsOfKey, prefix: string): Head {
  const [head, second] = matching(of.heads, prefix);
  if (head === undefined) {
    throw new LatticeError(
      "not-found",
      `${formatBytes(of.key)} has no head ${prefix}; it has ${formatHeads(of.heads)}`,
    );
  }
  if (second !== undefined) throw ambiguous(of, prefix);
  return head;
}

/**
 * Throws `conflict` unless `names` are exactly the key's heads, each given by the first digits of its hash.
 * If the heads are equal, one is enough, because readers see only one.
 * No names mean no condition; `none` requires that no head has a value.
 */
export function checkCondition(of: HeadsOfKey, names: readonly string[]): void {
  if (names.length === 0) return;
  if (names.includes(NONE)) {
    if (names.length > 1)
      throw new LatticeError("invalid-argument", `"${NONE}" cannot be combined with other conditions`);
    if (of.heads.some((head) => head.value !== undefined)) throw conflict(of);
    return;
  }
  const named = new Set<Head>();
  for (const name of names) {
    const [head, second] = matching(of.heads, name);
    if (head === undefined) throw conflict(of);
    if (second !== undefined) throw ambiguous(of, name);
    named.add(head);
  }
  if (named.size !== of.heads.length && !areEqual(of.heads)) throw conflict(of);
}

/** False if the list is so long that the key may have other heads. */
export function areEqual(heads: readonly Head[]): boolean {
  return heads.length < HEAD_COUNT_MAX && heads.every((head) => isSameContent(head, heads[0]!));
}

function matching(heads: readonly Head[], prefix: string): readonly Head[] {
  return heads.filter(hasHashPrefix(prefix));
}

/** Throws `invalid-argument` if the prefix is not hex. */
export function hasHashPrefix(prefix: string): (head: Head) => boolean {
  if (!/^[0-9a-fA-F]{1,64}$/.test(prefix)) {
    throw new LatticeError("invalid-argument", `"${prefix}" is not a hash: use its first hex digits`);
  }
  const digits = prefix.toLowerCase();
  return (head) => toHex(idHash(head.id)).startsWith(digits);
}

function conflict(of: HeadsOfKey): LatticeError {
  const hashes = of.heads.map((head) => toHex(idHash(head.id))).join(" ");
  return new LatticeError(
    "conflict",
    `nothing written: ${formatBytes(of.key)} has changed; its heads are now ${formatHeads(of.heads)}`,
    { details: { heads: hashes } },
  );
}

function ambiguous(of: HeadsOfKey, prefix: string): LatticeError {
  const several = formatHeads(matching(of.heads, prefix));
  return new LatticeError(
    "ambiguous",
    `several heads of ${formatBytes(of.key)} start with ${prefix}: ${several}`,
  );
}

function formatHeads(heads: readonly Head[]): string {
  if (heads.length === 0) return "none";
  return heads.map((head) => shortHash(idHash(head.id))).join(", ");
}
