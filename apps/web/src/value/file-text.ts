import { toHex } from "../text/hex.ts";
import { sizeText } from "../text/numbers.ts";
import type { FileRef } from "./kv-messages.ts";

export function fileText({ size, hash }: FileRef): string {
  return `(file ${toHex(hash).slice(0, 8)}, ${sizeText(size)})`;
}
