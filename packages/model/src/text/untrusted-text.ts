/**
 * Helps to show names and values that come from other nodes. The command and the node's page each decide
 * which characters are unsafe, because a terminal and a browser are misled by different ones.
 */

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Returns undefined if the bytes are not UTF-8. Encoding the text gives exactly these bytes. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    // The decoder reports invalid text only by throwing.
    return undefined;
  }
}

/** Writes one UTF-16 code unit as an escape of JSON, such as `\u001b`. */
export function escapeCode(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
