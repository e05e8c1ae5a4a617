/** Writes a ZIP file that unpacks to the same paths on Linux, macOS and Windows. */
import { LatticeError, utf8 } from "@lattice/model";
import { Zip, ZipDeflate } from "fflate";

/** `unzip` reads the names of entries from MS-DOS in an old code page, even if they are marked as UTF-8. */
const FROM_UNIX = 3;
/** A regular file that only its owner can read, because `unzip` ignores the umask. */
const MODE = 0o100600;
/** File systems take 255, of which the extension and a number need some. */
const STEM_BYTES_MAX = 200;
const STEM_LENGTH_MAX = 100;

const EXTENSION = /(?!^)\.[a-z\d]{1,16}$/i;
/** macOS refuses code points that Unicode has not assigned. */
const FORBIDDEN = /[\p{Cc}\p{Cs}\p{Cn}/\\:*?"<>|]|^[. ]+|[. ]+$/gu;
const WINDOWS_DEVICE = /^(con|conin\$|conout\$|prn|aux|nul|(com|lpt)[\d¹²³]) *(\.|$)/i;

export class ZipFile {
  /** Browsers keep large blobs on disk. */
  readonly #parts: Blob[] = [];
  readonly #zip = new Zip((error, bytes) => {
    if (error !== null) throw error;
    this.#parts.push(new Blob([bytes]));
    this.#sizeBytes += bytes.length;
  });
  readonly #taken = new Set<string>();
  #sizeBytes = 0;

  /** Returns a new path for a file or folder. Other members choose the name, so it must not lead out of `folder`. */
  reserve(name: string, { folder }: { readonly folder?: string } = {}): string {
    const extension = EXTENSION.exec(name)?.[0] ?? "";
    const stem = safeStem(name.slice(0, name.length - extension.length));
    const start = folder === undefined ? stem : `${folder}/${stem}`;
    let path = start + extension;
    for (let count = 2; this.#taken.has(folded(path)); count++) path = `${start} (${count})${extension}`;
    this.#taken.add(folded(path));
    return path;
  }

  /** Takes a path from `reserve`. The entry before it must have ended. */
  add(path: string, { compress = true }: { readonly compress?: boolean } = {}): Pick<ZipDeflate, "push"> {
    if (this.#sizeBytes >= 2 ** 32)
      throw new LatticeError(
        "too-large",
        "the export would be over 4 GiB: download the largest files one by one",
      );
    // The size follows the content, so a reader of a stream, such as Java's, finds the end only of a deflated entry.
    const entry = new ZipDeflate(path, { level: compress ? 6 : 0 });
    this.#zip.add(Object.assign(entry, { os: FROM_UNIX, attrs: MODE * 2 ** 16 }));
    return entry;
  }

  end(): Blob {
    this.#zip.end();
    return new Blob(this.#parts, { type: "application/zip" });
  }
}

function safeStem(wanted: string): string {
  const points = Array.from(wanted.normalize()).slice(0, STEM_LENGTH_MAX);
  while (utf8(points.join("")).length > STEM_BYTES_MAX) points.pop();
  const stem = points.join("").replace(FORBIDDEN, "_");
  return stem === "" || WINDOWS_DEVICE.test(stem) ? `_${stem}` : stem;
}

/** Some file systems ignore case. Lower case alone would keep "σ" and "ς" apart. */
function folded(path: string): string {
  return path.toLowerCase().toUpperCase().normalize();
}
