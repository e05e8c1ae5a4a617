/**
 * Writes the ZIP file of an account's export, so that it unpacks to the same paths on Linux, macOS and Windows.
 *
 * The names of teams, tables and files come from other members, so they may be hostile, too long, or equal on a file
 * system that ignores case. `reserve` turns each into a safe and unique path, and `add` then starts the entry for that
 * path.
 */
import { LatticeError, utf8 } from "@lattice/model";
import { Zip, ZipDeflate } from "fflate";

/**
 * Marks an entry as made on Unix. The default is MS-DOS, whose names `unzip` reads in an old code page, even if they
 * are marked as UTF-8.
 */
const FROM_UNIX = 3;
/** A regular file that only its owner can read, because `unzip` ignores the umask. */
const MODE = 0o100600;
/** The Unix mode is in the upper 16 bits of an entry's attributes. A shift would give a negative number. */
const ATTRIBUTES = MODE * 2 ** 16;
/** The format has 32 bits for the position of an entry, and the library does not write its extension ZIP64. */
const START_BYTES_LIMIT = 2 ** 32;
/** The levels of deflate: its default, and none. */
const COMPRESSED = 6;
const UNCOMPRESSED = 0;
/**
 * The stem is a name without its extension. File systems take 255 bytes, of which the extension and a number need some.
 */
const STEM_BYTES_MAX = 200;
/** A second limit, in code points. It is applied first, so that `safeStem` takes few steps even for a huge name. */
const STEM_LENGTH_MAX = 100;

/** A dot at the start of a name does not begin an extension. */
const EXTENSION = /(?!^)\.[a-z\d]{1,16}$/i;
/**
 * Matches control characters, half characters, code points that Unicode has not assigned, which macOS refuses, and the
 * characters that Windows refuses. It also matches dots and spaces at either end, and so the name `..`.
 */
const FORBIDDEN = /[\p{Cc}\p{Cs}\p{Cn}/\\:*?"<>|]|^[. ]+|[. ]+$/gu;
/** Windows takes these names for devices, with any extension. */
const WINDOWS_DEVICE = /^(con|conin\$|conout\$|prn|aux|nul|(com|lpt)[\d¹²³]) *(\.|$)/i;

export class ZipFile {
  /** The output so far. Each part is a blob, because browsers can keep those on disk instead of in memory. */
  readonly #parts: Blob[] = [];
  readonly #zip = new Zip((error, bytes) => {
    // The library calls this synchronously, so the error reaches the caller of `push` or `end`.
    if (error !== null) throw error;
    this.#parts.push(new Blob([bytes]));
    this.#sizeBytes += bytes.length;
  });
  /** The reserved paths, each as the result of `withoutCase`. */
  readonly #taken = new Set<string>();
  #sizeBytes = 0;

  /**
   * Returns an unused path for a file or folder, which never leads out of `folder`. A name that is taken gets a number,
   * as in `a (2).txt`.
   */
  reserve(name: string, { folder }: { readonly folder?: string } = {}): string {
    const extension = EXTENSION.exec(name)?.[0] ?? "";
    const stem = safeStem(name.slice(0, name.length - extension.length));
    const start = folder === undefined ? stem : `${folder}/${stem}`;

    let path = start + extension;
    for (let count = 2; this.#taken.has(withoutCase(path)); count++) path = `${start} (${count})${extension}`;
    this.#taken.add(withoutCase(path));
    return path;
  }

  /**
   * Starts the entry for a path from `reserve`. `push(bytes, true)` ends it, which must happen before the next `add`.
   */
  add(path: string, { compress = true }: { readonly compress?: boolean } = {}): Pick<ZipDeflate, "push"> {
    if (this.#sizeBytes >= START_BYTES_LIMIT)
      throw new LatticeError(
        "too-large",
        "the export would be over 4 GiB: download the largest files one by one",
      );

    // An entry's size is written after its content. A program that reads the file as a stream, as Java does, then finds
    // the entry's end only if it is deflated. So even uncompressed content is deflated, at level 0.
    const entry = new ZipDeflate(path, { level: compress ? COMPRESSED : UNCOMPRESSED });
    Object.assign(entry, { os: FROM_UNIX, attrs: ATTRIBUTES });
    this.#zip.add(entry);
    return entry;
  }

  end(): Blob {
    this.#zip.end();
    return new Blob(this.#parts, { type: "application/zip" });
  }
}

/**
 * Shortens by whole code points, so that no character is cut in half. The forbidden ones are replaced after that,
 * because the shorter name may end in a dot or a space.
 */
function safeStem(wanted: string): string {
  const points = Array.from(wanted.normalize()).slice(0, STEM_LENGTH_MAX);
  while (utf8(points.join("")).length > STEM_BYTES_MAX) points.pop();

  const stem = points.join("").replace(FORBIDDEN, "_");
  return stem === "" || WINDOWS_DEVICE.test(stem) ? `_${stem}` : stem;
}

/**
 * Some file systems ignore case, and whether an accent is a code point of its own. So paths with the same result count
 * as equal. Lower case alone would keep "σ" and "ς" apart, and upper case alone "ß" and "ẞ".
 */
function withoutCase(path: string): string {
  return path.toLowerCase().toUpperCase().normalize();
}
