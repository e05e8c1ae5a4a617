/**
 * Finds tokens in what people paste. A token is an invite, a link or a keeper's token:
 * a head, then base32. It may have any text around it, and a mail program may have wrapped and quoted it.
 */
export { hideTokens } from "./hide-tokens.ts";

const KINDS = {
  lattice1: "invite",
  lattice2: "invite",
  latticelink1: "link",
  latticeaccount2: "account",
  latticekeeper1: "keeper",
} as const;

export type TokenKind = (typeof KINDS)[keyof typeof KINDS];

export interface PastedToken {
  readonly kind: TokenKind;
  readonly head: string;
  /** The words after the head, with one space between them. Only the checksum shows where the token ends. */
  readonly rest: string;
}

/** Spaces, invisible marks, parts of a byte order mark and the `>` of a reply, also as a URL encodes them. */
const GAP = /(?:[\s\p{Cf}\ufffd>]|%20|%0a|%0d|%3e)+/gu;
const HEAD = Object.keys(KINDS)
  .map((head) => head.split("").join(" ?"))
  .join("|");
/** Includes padding, which makes a token invalid. */
const REST = `((?:(?! (?:${HEAD}))[a-z\\d= ])*)`;
/** Each message starts with its first field, which is `bi` to `bl` in base32. So a team can be named "lattice2". */
const TOKEN = new RegExp(`(?<![a-z])(${HEAD})(?= ?b ?[i-l](?: ?[a-z\\d]){24})${REST}`, "g");
/** The start of a token that is cut off or mistyped, but not a host such as `lattice1.example.org`. */
const STUMP = new RegExp(`(?:^\\W*|#)(${HEAD})(?!\\w*[.:-]\\w)${REST}`, "g");

export function tokensIn(text: string): PastedToken[] {
  const plain = text.toLowerCase().replace(GAP, " ");
  return Array.from(plain.matchAll(plain.search(TOKEN) < 0 ? STUMP : TOKEN), ([, spaced, rest]) => {
    const head = spaced!.replaceAll(" ", "") as keyof typeof KINDS;
    return { kind: KINDS[head], head, rest: rest!.trim() };
  });
}

/** Returns the kind of the first token in the text. */
export function tokenKind(text: string): TokenKind | undefined {
  return tokensIn(text)[0]?.kind;
}

/** Returns the token after the `#` of a single URL, without the punctuation that a mail program took for a part of it. */
export function tokenInLink(url: string, kinds: readonly TokenKind[]): string | undefined {
  const [found] = tokensIn(/^[^#\s]*(#lattice[^#\s]*)$/i.exec(url.trim())?.[1] ?? "");
  return found && kinds.includes(found.kind) ? found.head + found.rest : undefined;
}

/** Removes quotes, brackets and punctuation around a text that has no head, such as an address. */
export function unwrap(text: string): string {
  const isInside = (character: string): boolean => !/[\s\p{Cf}\p{QMark}`<>().,;!?]/u.test(character);
  const characters = text.split("");
  return text.slice(characters.findIndex(isInside), characters.findLastIndex(isInside) + 1);
}
