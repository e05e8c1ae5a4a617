/** What a write gives a key: a value, a file, or nothing. */
import { equalBytes, type FileRef } from "@lattice/model";

export interface Content {
  /** Undefined for a removal, and empty for a file. */
  readonly value?: Uint8Array | undefined;
  readonly file?: FileRef | undefined;
}

export const REMOVAL: Content = {};

const EMPTY = new Uint8Array();

/** Returns the fields of a message, without those that are absent. */
export function contentFields({ value, file }: Content): { value?: Uint8Array; file?: FileRef } {
  if (file !== undefined) return { value: EMPTY, file };
  return value === undefined ? {} : { value };
}

export function isSameContent(a: Content, b: Content): boolean {
  if (a.file !== undefined || b.file !== undefined)
    return a.file?.size === b.file?.size && equalBytes(a.file!.hash, b.file!.hash);
  return a.value === undefined || b.value === undefined ? a.value === b.value : equalBytes(a.value, b.value);
}
