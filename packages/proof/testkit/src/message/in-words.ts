/**
 * Formats messages for error messages. Bytes are shown as text if possible, otherwise in hex. Long values are
 * truncated.
 */
import { sha256, toHex } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";

const SHOWN_CHARS_MAX = 60;

export function inWords(value: unknown): string {
  if (value instanceof Uint8Array) return bytesInWords(value);
  if (typeof value === "string") return `"${cut(value)}"`;
  if (Array.isArray(value)) return `[${value.map(inWords).join(", ")}]`;
  if (typeof value !== "object" || value === null) return String(value);
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return `{${members.map(([name, member]) => `${name}: ${inWords(member)}`).join(", ")}}`;
}

export function bytesInWords(bytes: Uint8Array): string {
  if (bytes.length === 0) return "0x";
  // One more than is shown, so that `cut` notices the rest.
  const head = bytes.subarray(0, SHOWN_CHARS_MAX + 1);
  const shown = bytes.every(isPrintable) ? `"${cut(String.fromCharCode(...head))}"` : `0x${cut(toHex(head))}`;
  // Truncated values need a hash to be distinguishable.
  return shown.includes("…")
    ? `${shown} (${bytes.length} bytes, SHA-256 ${shortForm(sha256(bytes))}…)`
    : shown;
}

function isPrintable(byte: number): boolean {
  return byte >= 0x20 && byte <= 0x7e;
}

function cut(text: string): string {
  return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
}
