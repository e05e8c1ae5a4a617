/**
 * Finds the ranges that contain a key. Equal ranges share a place, since many clients watch the same keys.
 *
 * Single keys are in a map. The other ranges are in a search tree that random ranks keep balanced (a treap), and each
 * node knows the greatest end below it. So changes take logarithmic time, and searches that plus the matches.
 */
import { bytesKey, compareBytes } from "@lattice/model";

/** With `end` undefined, only `key`. With an empty `end`, all keys from `key` on. */
export interface KeyRange {
  readonly key: Uint8Array;
  readonly end: Uint8Array | undefined;
}

interface Span {
  readonly key: Uint8Array;
  /** Empty means no upper bound. */
  readonly end: Uint8Array;
}

interface Node<T> extends Span {
  readonly members: Set<T>;
  /** At least that of its children. */
  readonly rank: number;
  left: Tree<T>;
  right: Tree<T>;
  /** The greatest end in the subtree. */
  furthest: Uint8Array;
}

type Tree<T> = Node<T> | undefined;

export function contains({ key: first, end }: KeyRange, key: Uint8Array): boolean {
  const order = compareBytes(key, first);
  return end === undefined ? order === 0 : order >= 0 && isBefore(key, end);
}

export class RangeIndex<T> {
  readonly #single = new Map<string, Set<T>>();
  #tree: Tree<T>;

  add({ key, end }: KeyRange, member: T): void {
    if (end === undefined) {
      const name = bytesKey(key);
      this.#single.set(name, (this.#single.get(name) ?? new Set<T>()).add(member));
      return;
    }
    let node = find(this.#tree, { key, end });
    if (node === undefined) {
      const rank = Math.random();
      node = { key, end, members: new Set(), rank, left: undefined, right: undefined, furthest: end };
      const [before, after] = split(this.#tree, node);
      this.#tree = join(join(before, node), after);
    }
    node.members.add(member);
  }

  delete({ key, end }: KeyRange, member: T): void {
    const members =
      end === undefined ? this.#single.get(bytesKey(key)) : find(this.#tree, { key, end })?.members;
    members?.delete(member);
    if (members?.size !== 0) return;
    if (end === undefined) this.#single.delete(bytesKey(key));
    else this.#tree = join(...split(this.#tree, { key, end }));
  }

  get isEmpty(): boolean {
    return this.#single.size === 0 && this.#tree === undefined;
  }

  /** Visits each member whose range contains the key once. `visit` may delete members. */
  forEachAt(key: Uint8Array, visit: (member: T) => void): void {
    if (this.#single.size > 0) this.#single.get(bytesKey(key))?.forEach(visit);
    if (this.#tree === undefined) return;
    const found: Set<T>[] = [];
    search(this.#tree, key, found);
    for (const members of found) members.forEach(visit);
  }
}

function search<T>(tree: Tree<T>, key: Uint8Array, found: Set<T>[]): void {
  if (tree === undefined || !isBefore(key, tree.furthest)) return;
  search(tree.left, key, found);
  if (compareBytes(tree.key, key) > 0) return;
  if (isBefore(key, tree.end)) found.push(tree.members);
  search(tree.right, key, found);
}

function find<T>(tree: Tree<T>, span: Span): Tree<T> {
  if (tree === undefined) return undefined;
  const order = compareSpans(span, tree);
  return order === 0 ? tree : find(order < 0 ? tree.left : tree.right, span);
}

/** Returns the nodes before and after the span, without the node of the span itself. */
function split<T>(tree: Tree<T>, span: Span): [Tree<T>, Tree<T>] {
  if (tree === undefined) return [undefined, undefined];
  const order = compareSpans(span, tree);
  if (order === 0) return [tree.left, tree.right];
  const [before, after] = split(order < 0 ? tree.left : tree.right, span);
  return order < 0 ? [before, link(tree, after, tree.right)] : [link(tree, tree.left, before), after];
}

function join<T>(before: Tree<T>, after: Tree<T>): Tree<T> {
  if (before === undefined || after === undefined) return before ?? after;
  return before.rank > after.rank
    ? link(before, before.left, join(before.right, after))
    : link(after, join(before, after.left), after.right);
}

function link<T>(node: Node<T>, left: Tree<T>, right: Tree<T>): Node<T> {
  node.left = left;
  node.right = right;
  node.furthest = further(further(node.end, left), right);
  return node;
}

function further<T>(end: Uint8Array, tree: Tree<T>): Uint8Array {
  return tree !== undefined && end.length > 0 && isBefore(end, tree.furthest) ? tree.furthest : end;
}

function compareSpans(a: Span, b: Span): number {
  return compareBytes(a.key, b.key) || compareBytes(a.end, b.end);
}

function isBefore(key: Uint8Array, end: Uint8Array): boolean {
  return end.length === 0 || compareBytes(key, end) < 0;
}
