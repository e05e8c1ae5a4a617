/**
 * What a query means. Core; no I/O. Nodes select rows with these rules, and apps use them to place their own writes before a
 * node has answered.
 */
import { foldForSearch } from "./fold-for-search.ts";

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };
export type Scalar = null | boolean | number | string;

/** All that are given must hold. A range takes only values of the type of its bound. */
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
  /** The same, with or without accents: "cafe" finds "Café". */
  readonly search?: string;
  /** Like `search` for each word, in any order. Without a word, it holds for any value. */
  readonly words?: string;
}

/** A scalar means "equal". A missing field equals null. */
export type Condition = Scalar | Operators;

/** Besides its fields, a row has `id`, `$author`, `$created` and `$updated`. For `$or`, see `alternativesIn`. */
export type Where = Readonly<Record<string, Condition>>;

/** Returns the value of a field, of `id`, of `$author` as `authorOf` gives it, or of `$created` or `$updated` in milliseconds. */
export type FieldReader = (name: string) => Json | undefined;

export function matches(where: Where, read: FieldReader): boolean {
  for (const name in where) if (name !== "$or" && !holds(where[name]!, read(name) ?? null)) return false;
  return alternativesIn(where)?.some((each) => matches(each, read)) ?? true;
}

/** `$or` is a list, of which one must match. They have no `$or` of their own. */
export function alternativesIn(where: Where): readonly Where[] | undefined {
  return where["$or"] as readonly Where[] | undefined;
}

/** Those that every matching row meets. */
export function requiredConditions(where: Where): [name: string, condition: Condition][] {
  return Object.entries(where).filter(([name]) => name !== "$or");
}

export function allConditions(where: Where): [name: string, condition: Condition][] {
  return [where, ...(alternativesIn(where) ?? [])].flatMap(requiredConditions);
}

/** Replaces the authors that the conditions name. */
export function withAuthors(where: Where, replace: (author: string) => string | string[]): Where {
  const author = where["$author"] as string | { in: string[] } | undefined;
  const alternatives = alternativesIn(where);
  return {
    ...where,
    ...(author !== undefined && {
      $author: { in: (typeof author === "string" ? [author] : author.in).flatMap(replace) },
    }),
    ...(alternatives && { $or: alternatives.map((each) => withAuthors(each, replace)) as Condition }),
  };
}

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

function hasWords(value: Json, words: string): boolean {
  const text = typeof value === "string" ? foldForSearch(value) : "";
  return wordsIn(words).every((word) => text.includes(word));
}

export function wordsIn(text: string): string[] {
  return foldForSearch(text).match(/\S+/g) ?? [];
}

function compareToBound(value: Json, bound: number | string): number {
  return typeof value === typeof bound ? compareValues(value, bound) : NaN;
}

/** A "-" before a name reverses its order. The id decides last, in the direction of the first name. */
export function compareRows(orderBy: readonly string[], a: FieldReader, b: FieldReader): number {
  for (const each of orderBy) {
    const name = each.startsWith("-") ? each.slice(1) : each;
    const order = compareValues(a(name) ?? null, b(name) ?? null);
    if (order !== 0) return name === each ? order : -order;
  }
  const order = compareValues(a("id")!, b("id")!);
  return orderBy[0]?.startsWith("-") === true ? -order : order;
}

/** Null, then booleans, numbers and texts. Arrays and objects come last, and are all equal. Texts sort by UTF-16 code units. */
export function compareValues(a: Json, b: Json): number {
  if (typeof a !== typeof b || typeof a === "object") return rankOf(a) - rankOf(b);
  return a < (b as typeof a) ? -1 : a > (b as typeof a) ? 1 : 0;
}

function rankOf(value: Json): number {
  return value === null ? 0 : ["boolean", "number", "string", "object"].indexOf(typeof value) + 1;
}
