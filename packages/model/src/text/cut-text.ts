const MARK = "…";

/**
 * Shortens a text to `lengthMax` and marks the cut with "…". Never splits a character. `lengthOf` returns the
 * length of a character in the unit of `lengthMax`.
 */
export function cutText(text: string, lengthMax: number, lengthOf: (character: string) => number): string {
  const markLength = lengthOf(MARK);
  let length = 0;
  let at = 0;
  let cutAt = 0;
  for (const character of text) {
    length += lengthOf(character);
    if (length > lengthMax) return text.slice(0, cutAt) + MARK;
    at += character.length;
    if (length + markLength <= lengthMax) cutAt = at;
  }
  return text;
}
