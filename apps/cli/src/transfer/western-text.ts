/** Tells text in Windows-1252 from text in another old encoding, which decodes just as well, but into nonsense. */

const FOREIGN = /\P{ASCII}/gu;
/** Western languages have few accented letters in a row, and no symbols inside their words. */
const MOJIBAKE = new RegExp(
  [
    // Whole words without a plain letter, as Cyrillic, Greek, Hebrew and Arabic give.
    /(?<!\p{L})[À-ÖØ-öø-ÿ]{2,}(?!\p{L})/u,
    /[^\p{ASCII}\s€£•–—…]{4,}/u,
    // Central European, Asian, Mac and DOS letters become symbols.
    /[\x80-\x9fƒˆ˜¤¦¨¬¯¸]/u,
    /(?<=\p{L})[‚„†‡‰¡¢£¥§±³¹¶¼¾¿](?=\p{L})/u,
    /(?<=\p{Ll})[ŠŽŒŸ]/u,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gu",
);
/** A few odd characters may be real. */
const MOJIBAKE_SHARE_MAX = 0.2;

/** Takes text that was decoded as Windows-1252. Returns a sample of it if another encoding is likely. */
export async function findMojibake(parts: AsyncIterable<string>): Promise<string | undefined> {
  let foreignCount = 0;
  let mojibakeCount = 0;
  let sample: string | undefined;
  for await (const part of parts) {
    foreignCount += part.match(FOREIGN)?.length ?? 0;
    for (const { 0: found, index } of part.matchAll(MOJIBAKE)) {
      mojibakeCount += found.length;
      sample ??= wordAt(part, index);
    }
  }
  return mojibakeCount > foreignCount * MOJIBAKE_SHARE_MAX ? sample : undefined;
}

function wordAt(text: string, index: number): string {
  const before = /\p{L}*$/u.exec(text.slice(Math.max(0, index - 10), index))![0];
  return before + /^.[^\s,;|"]*/su.exec(text.slice(index, index + 20))![0];
}
