/** Turns a text into the form in which the operator `search` compares it. Core; no I/O. */

export const BEYOND_ASCII: RegExp = /[^\0-\x7f]/;
/** The marks of other scripts, such as the vowels of Hindi, are letters of their own. */
const ACCENTS = /[\u0300-\u036f]/g;
/** Unicode does not decompose these. */
const SPELLINGS: Readonly<Record<string, string>> = {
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
const SPELLED = /[ßæœøđħıłς]/g;

export function foldForSearch(text: string): string {
  if (!BEYOND_ASCII.test(text)) return text.toLowerCase();
  return text
    .normalize("NFKD")
    .toLowerCase()
    .replace(ACCENTS, "")
    .replace(SPELLED, (letter) => SPELLINGS[letter]!)
    .normalize();
}
