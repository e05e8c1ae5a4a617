/** Replaces the texts with which the cryptographic libraries tell a programmer of a wrong call. Each check stays, and still throws. */
import { parseSync, Visitor } from "oxc-parser";

/** These errors are about the browser, or about data from a peer or a disk, so a user may read them. */
const FOR_USERS = /must be defined|bad point|invalid tag|ciphertext|invalid private or public key/;
const TEXT = '"invalid argument of a cryptographic function"';

/** Line numbers stay, so a stack trace still leads to the check. */
export function withoutErrorTexts(source: string): string {
  let changed = "";
  let copiedTo = 0;
  new Visitor({
    ThrowStatement({ argument: error }) {
      const [text] = error.type === "NewExpression" ? error.arguments : [];
      if (text === undefined) return;
      const original = source.slice(text.start, text.end);
      if (FOR_USERS.test(original)) return;
      changed += source.slice(copiedTo, text.start) + TEXT + original.replace(/[^\n]/g, "");
      copiedTo = text.end;
    },
  }).visit(parseSync("library.js", source).program);
  return changed + source.slice(copiedTo);
}
