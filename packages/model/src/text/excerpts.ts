/** Shortens the old and the new text of a change, so that their first difference stays visible. */
import { cutText } from "./cut-text.ts";

/** In code units, like the next. */
const LENGTH_MAX = 120;
/** What stays of the common start, if the difference would otherwise be cut off. */
const CONTEXT_LENGTH = 20;

/** "…" marks each cut. */
export function excerptsOf(before: string, after: string): { before: string; after: string } {
  let commonLength = 0;
  while (commonLength < before.length && before[commonLength] === after[commonLength]) commonLength++;
  const skipsStart = before !== after && commonLength > LENGTH_MAX - CONTEXT_LENGTH;
  const excerptOf = (text: string): string => {
    // The cut may split a pair of surrogates, which a message cannot carry.
    const rest = skipsStart ? `…${text.slice(commonLength - CONTEXT_LENGTH).toWellFormed()}` : text;
    return cutText(rest, LENGTH_MAX, ({ length }) => length);
  };
  return { before: excerptOf(before), after: excerptOf(after) };
}
