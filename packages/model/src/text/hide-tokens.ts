/** Includes the further lines of a wrapped token, also in JSON. The link of a store grants nothing. */
const SECRET = /(lattice(?:account2|keeper1|[12]))\w*(?:(?:[\s\p{Cf}>]|\\[nr])+\w{16,})*/giu;
const SECRET_CHARS_MIN = 32;

/** Leaves only the head of each secret token. */
export function hideTokens(text: string): string {
  return text.replace(SECRET, (all, head: string) => (all.length < SECRET_CHARS_MIN ? all : `${head}…`));
}
