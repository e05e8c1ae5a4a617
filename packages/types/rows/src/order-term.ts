/**
 * What one entry of a query's `orderBy`, a *term*, means. Core; no I/O.
 *
 *   typed       in a query        sorts
 *   title       title             texts by their UTF-16 code units
 *   -title      -title            in reverse
 *   title@de    title U+001F de   texts by the rules of German, and the numbers in them by value
 *
 * The name of a field may have an "@", but no U+001F. So a term in a query is never ambiguous, and releases up to 0.5
 * refuse one with a language instead of answering in another order.
 *
 * The rules of a language come from the engine, and differ between its versions. So nothing that is stored may depend
 * on them.
 */
import { LatticeError } from "@lattice/model";
import { COLLATED_UNIT_COUNT_MAX } from "./limits.ts";

export interface OrderTerm {
  readonly field: string;
  readonly isReversed: boolean;
  /** A language tag, such as "de". */
  readonly language: string | undefined;
  /** It is set if the term has a language. Different texts can compare as equal, such as "a01" and "a1". */
  readonly compareTexts: ((a: string, b: string) => number) | undefined;
}

const LANGUAGE_MARK = "\x1f";
/** The engine would also take a longer first part, such as "german", and then sort by other rules. */
const LANGUAGE_TAG = /^[a-z]{2,3}(-.{1,60})?$/i;
/** Terms come from requests, so their cache needs a bound. */
const CACHED_COUNT_MAX = 256;

/** Each comparison of two rows needs its terms, and a collator is slow to make. */
const parsedTerms = new Map<string, OrderTerm>();

/** Turns a typed term into that of a query. If a field has the whole name, with its "@", that field is meant. */
export function markLanguage(typed: string, isField: (name: string) => boolean): string {
  return isField(typed.replace(/^-/, "")) ? typed : typed.replace(/@(?!.*@)/, LANGUAGE_MARK);
}

/** Throws if the term has an invalid language, or if the engine cannot sort by one. The field is not checked. */
export function orderTermOf(text: string): OrderTerm {
  let term = parsedTerms.get(text);
  if (term === undefined) {
    const [field = "", language] = text.replace(/^-/, "").split(/\x1f(.*)/s);
    const compareTexts = language === undefined ? undefined : comparerOf(language);
    term = { field, isReversed: text.startsWith("-"), language, compareTexts };
    if (parsedTerms.size === CACHED_COUNT_MAX) parsedTerms.clear();
    parsedTerms.set(text, term);
  }
  return term;
}

function comparerOf(language: string): (a: string, b: string) => number {
  const { compare } = collatorOf(language);
  // Indexes and cursors keep only the start of a text, so only that may count.
  return (a, b) =>
    a === b ? 0 : compare(a.slice(0, COLLATED_UNIT_COUNT_MAX), b.slice(0, COLLATED_UNIT_COUNT_MAX));
}

function collatorOf(language: string): Intl.Collator {
  if (globalThis.Intl?.Collator === undefined)
    throw new LatticeError(
      "unimplemented",
      "this JavaScript engine cannot sort by a language: sort in your own code",
    );
  try {
    // Without "en", a language that the engine does not know would get the rules of the machine's own.
    if (LANGUAGE_TAG.test(language)) return new Intl.Collator([language, "en"], { numeric: true });
  } catch {
    // The engine refuses a malformed tag, for which the error below has advice.
  }
  throw new LatticeError(
    "invalid-argument",
    `invalid language ${JSON.stringify(language.slice(0, 20))} in the order: use a tag such as de or pt-BR`,
  );
}
