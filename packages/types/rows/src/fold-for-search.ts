/**
 * *Folds* a text into the form in which the query operators `search` and `words` compare it: in lower case and without
 * accents. Both the row's text and the searched one are folded, so "cafe" finds "Café", and "strasse" finds "Straße".
 * Core; no I/O.
 */

export const BEYOND_ASCII: RegExp = /[^\0-\x7f]/;
/**
 * Only the common combining accents. The marks of other scripts, such as the vowels of Hindi, are letters of their own.
 */
const ACCENTS = /[\u0300-\u036f]/g;
/** Unicode does not split these into a plain letter and an accent. The last is the Greek sigma at the end of a word. */
const PLAIN_SPELLINGS: Readonly<Record<string, string>> = {
  ß: "ss",
  æ: "ae",
  œ: "oe",
  ø: "o",
  đ: "d",
  ħ: "h",
  ı: "i",
  ł: "l",
  ς: "σ",
};
/** The keys of `PLAIN_SPELLINGS`. */
const SPECIAL_LETTERS = /[ßæœøđħıłς]/g;

export function foldForSearch(text: string): string {
  // For speed: ASCII has no accents.
  if (!BEYOND_ASCII.test(text)) return text.toLowerCase();

  // NFKD splits "é" into "e" and its accent, and ligatures into their letters. Lower case comes after it, because it
  // can produce capitals, as "TM" from "™".
  const decomposed = text.normalize("NFKD").toLowerCase();
  const plain = decomposed
    .replace(ACCENTS, "")
    .replace(SPECIAL_LETTERS, (letter) => PLAIN_SPELLINGS[letter]!);
  // NFKD also splits what must stay whole, such as Korean syllables, so those are composed again.
  return plain.normalize();
}
