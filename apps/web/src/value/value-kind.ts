/** Recognizes a value by its content. The name of a key proves nothing, because any member can choose it. */
import type { Head } from "./kv-messages.ts";

/** Only formats that cannot contain scripts, so SVG is text. The patterns match bytes as Latin-1. */
const IMAGES = [
  [/^\x89PNG\r\n\x1a\n/, "image/png"],
  [/^\xff\xd8\xff/, "image/jpeg"],
  [/^GIF8[79]a/, "image/gif"],
  [/^RIFF.{4}WEBP/s, "image/webp"],
  [/^.{4}ftypavi[fs]/s, "image/avif"],
  [/^BM.{4}\0{4}/s, "image/bmp"],
] as const;

const FILES = [
  [/^%PDF-/, "PDF document"],
  [/^PK\x03\x04/, "ZIP archive"],
  [/^\x1f\x8b/, "Gzip archive"],
  [/^.{4}ftyphei[cx]/s, "HEIC image"],
] as const;

/** Control characters except tabs, line ends, form feeds and the escapes of colored logs. */
const NOT_TEXT = /[\u0000-\u0008\u000b\u000e-\u001a\u001c-\u001f]/;

type ValueKind =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "image"; readonly label: string; readonly type: (typeof IMAGES)[number][1] }
  | { readonly kind: "binary"; readonly label: string };

/** With `isStart`, the bytes may end within a character. */
export function kindOf(bytes: Uint8Array, { isStart = false } = {}): ValueKind {
  const start = String.fromCharCode(...bytes.subarray(0, 16));
  const label = FILES.find(([signature]) => signature.test(start))?.[1];
  if (label !== undefined) return { kind: "binary", label };
  const text = decode(bytes, isStart);
  if (text !== undefined && !NOT_TEXT.test(text)) return { kind: "text", text };
  const type = IMAGES.find(([signature]) => signature.test(start))?.[1];
  if (type === undefined) return { kind: "binary", label: "Binary data" };
  return { kind: "image", type, label: `${type.slice("image/".length).toUpperCase()} image` };
}

/** Returns undefined for a deletion, a file, and a value that is not text. */
export function textOf(version: Pick<Head, "value" | "file"> | undefined): string | undefined {
  if (version?.value === undefined || version.file !== undefined) return undefined;
  const found = kindOf(version.value);
  return found.kind === "text" ? found.text : undefined;
}

function decode(bytes: Uint8Array, stream: boolean): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream });
  } catch {
    // Bytes that are not UTF-8 are a binary value.
    return undefined;
  }
}
