/** Reads hex digits as people type or paste them, into a field or into the page's address. */
import { fromHex } from "@lattice/model/internal/bytes";

/** Returns undefined if the text is not an even number of hex digits. Ignores spaces and a leading 0x. */
export function fromTypedHex(text: string): Uint8Array | undefined {
  return fromHex(text.replace(/\s+/g, "").replace(/^0x/i, ""));
}
