/**
 * Converts between the two forms of a field of the kind `file()`: the `FileField` in a node's rows, and the
 * `StoredFile` that an app reads and writes. Both only describe a file. Its content is stored apart, by its hash, and
 * is fetched on demand.
 */
import { fileTooLarge, problemOf, type TransferOptions } from "@lattice/handle";
import { fromHex, isFileRef, LatticeError, toHex, type FileRef } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows/client";

/** The value of a field of the kind `file()`, and the result of `team.upload`. */
export interface StoredFile {
  /** The name that the author has given to the file. Do not trust it as a path. */
  readonly name: string;
  /** The media type that the author has given, such as `image/png`. */
  readonly type: string;
  /** The length of the content, in bytes. */
  readonly size: number;
  /** The hash that names the content, in hex. */
  readonly hash: string;
  /**
   * Returns the content, and first fetches it if it is not on this device. Throws `unavailable` if no member that is
   * online has it. The blob has the file's `type` only if browsers run no script in that type, so its URL is safe to
   * open.
   */
  readonly blob: (options?: TransferOptions) => Promise<Blob>;
}

export type Download = (file: FileRef, options?: TransferOptions) => Promise<Blob>;

/**
 * The types without scripts. A page that opens the URL of an HTML or SVG blob runs its scripts, with access to the
 * identity of this site. The author of a file chooses its type, so any type that is not listed here is replaced.
 */
const PASSIVE_TYPE =
  /^(image\/(png|jpeg|gif|webp|avif|bmp)|(audio|video)\/[\w.-]+|text\/plain|application\/pdf)$/i;

/** `place` names the file's table and row in errors. A file that was just uploaded has none. */
export function storedFileOf(
  { name, type, size, hash }: Omit<rowsV1.FileField, "field">,
  download: Download,
  place?: { readonly table: string; readonly row: string },
): StoredFile {
  const blobType = PASSIVE_TYPE.test(type) ? type : "application/octet-stream";
  // `file-too-large` means that the team's keeper has no room for the file, so this device cannot fetch it there. A
  // download knows only the size and the hash, so its error cannot name the file.
  const rethrowWithName = (error: unknown): never => {
    const { code, data } = problemOf(error);
    if (code !== "file-too-large") throw error;
    throw new LatticeError("unavailable", fileTooLarge({ ...data, ...place, file: name }));
  };
  const blob: StoredFile["blob"] = async (options) => {
    const content = await download({ size, hash }, options).catch(rethrowWithName);
    return new Blob([content], { type: blobType });
  };

  const file = { name, type, size: Number(size), hash: toHex(hash) };
  // The function is not enumerable, so the file copies, compares and prints as its plain data.
  Object.defineProperty(file, "blob", { value: blob });
  return Object.freeze(file) as StoredFile;
}

/**
 * Returns undefined unless `given` is a `StoredFile`, or a copy of its plain data. `field` is the name by which nodes
 * know the field.
 */
export function fileFieldOf(field: string, given: unknown): rowsV1.FileField | undefined {
  const { name, type, size, hash } = (given ?? {}) as Partial<StoredFile>;
  const hasTexts = typeof name === "string" && typeof type === "string" && typeof hash === "string";
  if (!hasTexts || !Number.isSafeInteger(size)) return undefined;

  // A hash that is not hex becomes an empty one, which `isFileRef` refuses.
  const file = { field, name, type, size: BigInt(size!), hash: fromHex(hash) ?? new Uint8Array(0) };
  return isFileRef(file) ? file : undefined;
}
