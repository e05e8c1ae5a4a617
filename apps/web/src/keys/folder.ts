/** A folder is the prefix of keys up to a "/". The address of the page names the open one. */
import { toHex } from "@lattice/model/internal/bytes";
import { printableText } from "../text/bytes-text.ts";
import { fromTypedHex } from "../text/hex.ts";

const SLASH = 0x2f;

/** Returns text if it can, and otherwise hex. Only the text ends in "/". */
export function folderParam(prefix: Uint8Array): string {
  const text = printableText(prefix);
  return text?.endsWith("/") === true ? text : toHex(prefix);
}

export function folderOf(param: string): Uint8Array {
  return (param.endsWith("/") ? undefined : fromTypedHex(param)) ?? new TextEncoder().encode(param);
}

/** Returns the folders from the outermost one to this one. */
export function foldersTo(prefix: Uint8Array): { prefix: Uint8Array; name: Uint8Array }[] {
  const folders = [];
  for (let start = 0; start < prefix.length;) {
    const slash = prefix.indexOf(SLASH, start);
    const end = slash < 0 ? prefix.length : slash + 1;
    const name = prefix.subarray(start, slash > start ? slash : end);
    folders.push({ prefix: prefix.subarray(0, end), name });
    start = end;
  }
  return folders;
}
