/**
 * A key or a value has two columns in a file: plain text goes into `key` or `value`, and other bytes into its *twin*,
 * `key_base64` or `value_base64`.
 *
 * In CSV, a text that a spreadsheet would run as a formula gets an apostrophe in front, and its bytes go into the twin.
 * An import removes an apostrophe only if the twin shows that an export has added it, so those of other files stay.
 */
import { toBase64 } from "@exodus/bytes/base64.js";
import { utf8 } from "@lattice/model/internal/bytes";
import { isFormula } from "../files/write-csv.ts";
import { base64In, bytesOfBase64 } from "./bytes-text.ts";

export type Twins = readonly [plain: string, encoded: string];

const GUARD = "'";
/** This much of a twin shows whether it is a formula, even if a spreadsheet has cut its end. */
const START_LENGTH = 30_000;

export function twinOf(name: string): string {
  return `${name}_base64`;
}

export function memberOf(name: string, text: string): Record<string, string> {
  const encoded = base64In(text);
  return encoded ? { [twinOf(name)]: encoded } : { [name]: encoded ?? text };
}

export function twinCells(text: string, { guards }: { guards: boolean }): Twins {
  const encoded = base64In(text);
  // The base64 of bytes that are not UTF-8 may start with a plus sign.
  if (encoded !== undefined) return ["", guards && isFormula(encoded) ? GUARD + encoded : encoded];
  return guards && isFormula(text) ? [GUARD + text, toBase64(utf8(text))] : [text, ""];
}

/** Somebody may have edited a guarded cell, so its text counts, and not its twin. */
export function withoutGuards([plain, encoded]: Twins): Twins {
  if (encoded.startsWith(GUARD)) return [plain, encoded.slice(GUARD.length)];
  if (plain === "" || encoded === "") return [plain, encoded];
  if (!isFormula(new TextDecoder().decode(bytesOfBase64(encoded.slice(0, START_LENGTH)))))
    return [plain, encoded];
  // A spreadsheet may have dropped the apostrophe, or a person may have typed another text that starts with one.
  const unguarded = plain.slice(GUARD.length);
  return [plain.startsWith(GUARD) && isFormula(unguarded) ? unguarded : plain, ""];
}
