/** The value of a field of the kind `file()`. */
import { fileTooLarge, problemOf, type TransferOptions } from "@lattice/handle";
import { fromHex, isFileRef, LatticeError, toHex, type FileRef } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows/client";

export interface StoredFile {
  /** As the author gave it. Do not trust it as a path. */
  readonly name: string;
  /** Such as `image/png`. */
  readonly type: string;
  readonly size: number;
  /** Names the content, in hex. */
  readonly hash: string;
  /**
   * Fetches the content if it is not on this device. Throws `unavailable` if no member that is online has it. The blob has the
   * type only if browsers run no script in it, so its URL is safe to open.
   */
  readonly blob: (options?: TransferOptions) => Promise<Blob>;
}

export type Download = (file: FileRef, options?: TransferOptions) => Promise<Blob>;

/** A page that opens the URL of an HTML or SVG blob runs its scripts, with access to the identity of this site. */
const PASSIVE_TYPE =
  /^(image\/(png|jpeg|gif|webp|avif|bmp)|(audio|video)\/[\w.-]+|text\/plain|application\/pdf)$/i;

export function storedFileOf(
  { name, type, size, hash }: Omit<rowsV1.FileField, "field">,
  download: Download,
  place?: { readonly table: string; readonly row: string },
): StoredFile {
  const blobType = PASSIVE_TYPE.test(type) ? type : "application/octet-stream";
  const named = (error: unknown): never => {
    const { code, data } = problemOf(error);
    throw code === "file-too-large"
      ? new LatticeError("unavailable", fileTooLarge({ ...data, ...place, file: name }))
      : error;
  };
  const blob: StoredFile["blob"] = async (options) =>
    new Blob([await download({ size, hash }, options).catch(named)], { type: blobType });
  const file = { name, type, size: Number(size), hash: toHex(hash) };
  return Object.freeze(Object.defineProperty(file, "blob", { value: blob })) as StoredFile;
}

/** Undefined unless `given` is a `StoredFile`, or a copy of one. */
export function fileFieldOf(field: string, given: unknown): rowsV1.FileField | undefined {
  const { name, type, size, hash } = (given ?? {}) as Partial<StoredFile>;
  if (
    typeof name !== "string" ||
    typeof type !== "string" ||
    typeof hash !== "string" ||
    !Number.isSafeInteger(size)
  )
    return undefined;
  const file = { field, name, type, size: BigInt(size!), hash: fromHex(hash) ?? new Uint8Array(0) };
  return isFileRef(file) ? file : undefined;
}
