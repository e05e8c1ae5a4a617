/**
 * What a query means: which rows match it, and in which order they come. Core; no I/O.
 *
 * Nodes select rows with these rules. Apps run the same code to place their own writes in a live list before a node has
 * answered, so the two agree. A query's conditions look like this:
 *
 *   { status: "todo", rank: { gte: 2 }, $or: [{ owner: "ann" }, { labels: { has: "bug" } }] }
 *
 * The entry `@lattice/rows/client` passes on every export of this file, so all are public. The functions expect
 * conditions that have been checked.
 */
import { foldForSearch } from "@lattice/model/internal/fold-for-search";
import { orderTermOf, type OrderTerm } from "./order-term.ts";

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };
export type Scalar = null | boolean | number | string;

/**
 * All operators that are given must hold. `gt`, `gte`, `lt` and `lte` hold only for values of the same type as their
 * bound.
 */
export interface Operators {
  readonly in?: readonly Scalar[];
  readonly not?: Scalar;
  readonly gt?: number | string;
  readonly gte?: number | string;
  readonly lt?: number | string;
  readonly lte?: number | string;
  /** An element of a set or an array. */
  readonly has?: Scalar;
  /** A part of a text, in upper or lower case. */
  readonly contains?: string;
  /** Like `contains`, and ignores accents and typography: "cafe" finds "Café", and "it's" finds "It’s". */
  readonly search?: string;
  /** Like `search` for each word, in any order. Without a word, it holds for any value. */
  readonly words?: string;
}

/** A scalar means "equal". A missing field equals null. */
export type Condition = Scalar | Operators;

/**
 * A condition for each field. Besides its fields, a row has `id`, `$author`, `$created` and `$updated`. The key `$or`
 * has a list instead of a condition, which this type does not express; see `alternativesIn`.
 */
export type Where = Readonly<Record<string, Condition>>;

/**
 * A row as a query sees it. It returns the value of a field, the `id`, the first 32 hex digits of the `$author`, or the
 * time `$created` or `$updated` in milliseconds.
 */
export type FieldReader = (name: string) => Json | undefined;

export function matches(where: Where, read: FieldReader): boolean {
  for (const name in where) if (name !== "$or" && !holds(where[name]!, read(name) ?? null)) return false;
  return alternativesIn(where)?.some((each) => matches(each, read)) ?? true;
}

/** Returns the list under `$or`, of which one must match. Its items have no `$or` of their own. */
export function alternativesIn(where: Where): readonly Where[] | undefined {
  return where["$or"] as readonly Where[] | undefined;
}

/** Returns the conditions outside `$or`, which every matching row meets. */
export function requiredConditions(where: Where): [name: string, condition: Condition][] {
  return Object.entries(where).filter(([name]) => name !== "$or");
}

/** Returns the conditions both outside and inside `$or`. */
export function allConditions(where: Where): [name: string, condition: Condition][] {
  return [where, ...(alternativesIn(where) ?? [])].flatMap(requiredConditions);
}

/**
 * Returns a copy in which each author that a condition names is replaced, for example a person by the keys of their
 * devices. A checked condition for `$author` is one author, or has only the operator `in`.
 */
export function withAuthors(where: Where, replace: (author: string) => string | string[]): Where {
  const replaced = { ...where };
  const author = where["$author"] as string | { in: string[] } | undefined;
  if (author !== undefined) {
    const authors = typeof author === "string" ? [author] : author.in;
    replaced["$author"] = { in: authors.flatMap(replace) };
  }
  const alternatives = alternativesIn(where);
  if (alternatives) replaced["$or"] = alternatives.map((each) => withAuthors(each, replace)) as Condition;
  return replaced;
}

/** Whether a value meets a condition. */
export function holds(condition: Condition, value: Json): boolean {
  if (typeof condition !== "object" || condition === null) return value === condition;
  const { in: among, not, gt, gte, lt, lte, has, contains, search, words } = condition;
  return (
    (among === undefined || among.includes(value as Scalar)) &&
    (not === undefined || value !== not) &&
    (gt === undefined || compareToBound(value, gt) > 0) &&
    (gte === undefined || compareToBound(value, gte) >= 0) &&
    (lt === undefined || compareToBound(value, lt) < 0) &&
    (lte === undefined || compareToBound(value, lte) <= 0) &&
    (has === undefined || (Array.isArray(value) && value.includes(has))) &&
    (contains === undefined ||
      (typeof value === "string" && value.toLowerCase().includes(contains.toLowerCase()))) &&
    (search === undefined ||
      (typeof value === "string" && foldForSearch(value).includes(foldForSearch(search)))) &&
    (words === undefined || hasWords(value, words))
  );
}

/**
 * A value that is not a text counts as empty. It then passes only if there are no words, as when a search box is empty.
 */
function hasWords(value: Json, words: string): boolean {
  const text = typeof value === "string" ? foldForSearch(value) : "";
  return wordsIn(words).every((word) => text.includes(word));
}

/** Returns the words that the operator `words` looks for, folded for a search. */
export function wordsIn(text: string): string[] {
  return foldForSearch(text).match(/\S+/g) ?? [];
}

/** Returns NaN for a value of another type, so that every comparison with the result is false. */
function compareToBound(value: Json, bound: number | string): number {
  return typeof value === typeof bound ? compareValues(value, bound) : NaN;
}

/**
 * Negative if `a` comes first. order-term.ts explains the terms. The id decides last, in the direction of the
 * first term. So the order by "-rank" is exactly the reverse of that by "rank", and a node can walk its index
 * backwards.
 */
export function compareRows(orderBy: readonly string[], a: FieldReader, b: FieldReader): number {
  for (const each of orderBy) {
    const { field, isReversed, compareTexts } = orderTermOf(each);
    const order = compareValues(a(field) ?? null, b(field) ?? null, compareTexts);
    if (order !== 0) return isReversed ? -order : order;
  }
  const order = compareValues(a("id")!, b("id")!);
  return orderBy[0]?.startsWith("-") === true ? -order : order;
}

/**
 * Null, then booleans, numbers and texts. Arrays and objects come last, and are all equal. Texts sort by UTF-16 code
 * units, unless there is `compareTexts`.
 */
export function compareValues(a: Json, b: Json, compareTexts?: OrderTerm["compareTexts"]): number {
  // Two values of the type "object" also go by their rank, which puts null before arrays and objects.
  if (typeof a !== typeof b || typeof a === "object") return rankOfType(a) - rankOfType(b);
  if (compareTexts && typeof a === "string") return compareTexts(a, b as string);
  if (a < (b as typeof a)) return -1;
  return a > (b as typeof a) ? 1 : 0;
}

function rankOfType(value: Json): number {
  return value === null ? 0 : ["boolean", "number", "string", "object"].indexOf(typeof value) + 1;
}
