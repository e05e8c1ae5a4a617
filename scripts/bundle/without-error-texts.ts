/**
 * Gives most errors of the cryptographic libraries one shared text, which makes a page's first download about 2 kB
 * smaller after gzip.
 *
 * The libraries check each argument, and describe the mistake for the programmer who has called them. No user can act
 * on such a text. So this parses a library's file, and replaces the first argument of each `throw new SomeError(...)`.
 * Each check stays, and throws an error of the same class. Only the page's bundle is changed: to read the original text,
 * follow the stack trace into the library's source.
 */
import { parseSync, Visitor } from "oxc-parser";

/** These errors are about the browser, or about data from a peer or a disk, so a user may have to read them. */
const KEPT_TEXTS = /must be defined|bad point|invalid tag|ciphertext|invalid private or public key/;
const SHARED_TEXT = '"invalid argument of a cryptographic function"';

/** Line numbers stay, so a stack trace still leads to the check. */
export function withoutErrorTexts(source: string): string {
  let changed = "";
  let copiedTo = 0;
  new Visitor({
    ThrowStatement({ argument: error }) {
      const [text] = error.type === "NewExpression" ? error.arguments : [];
      if (text === undefined) return;
      const original = source.slice(text.start, text.end);
      if (KEPT_TEXTS.test(original)) return;
      const lineBreaks = original.replace(/[^\n]/g, "");
      changed += source.slice(copiedTo, text.start) + SHARED_TEXT + lineBreaks;
      copiedTo = text.end;
    },
  }).visit(parseSync("library.js", source).program);
  return changed + source.slice(copiedTo);
}
