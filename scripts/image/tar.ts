/** Writes archives in the ustar format. The same entries give the same bytes, in any order and at any time. */
import { dirname } from "node:path/posix";

export interface Entry {
  /** Without a slash at either end. */
  readonly path: string;
  /** An entry without content or target is a directory. */
  readonly content?: Uint8Array | string;
  /** Of a symbolic link. */
  readonly target?: string;
  readonly mode?: number;
  /** The id of both user and group. */
  readonly owner?: number;
}

const BLOCK_BYTES = 512;
const NAME_BYTES = 100;
const CHECKSUM_AT = 148;

/** Adds the directories that lead to the entries. If two entries have one path, the later one counts. */
export function tar(entries: readonly Entry[]): Buffer {
  const all = [...entries.flatMap(({ path }) => parentsOf(path)), ...entries];
  const unique = [...new Map(all.map((entry) => [entry.path, entry])).values()];
  const parts = unique
    .toSorted((a, b) => (a.path < b.path ? -1 : 1))
    .flatMap((entry) => {
      const { content = "" } = entry;
      const bytes = typeof content === "string" ? Buffer.from(content) : content;
      return [header(entry, bytes.length), bytes, Buffer.alloc(-bytes.length & (BLOCK_BYTES - 1))];
    });
  return Buffer.concat([...parts, Buffer.alloc(2 * BLOCK_BYTES)]);
}

function parentsOf(path: string): Entry[] {
  const parent = dirname(path);
  return parent === "." ? [] : [{ path: parent }, ...parentsOf(parent)];
}

function header({ path, content, target, mode, owner = 0 }: Entry, size: number): Buffer {
  const isFile = content !== undefined;
  // A long path continues in a second field, from a slash on.
  const cut = path.length > NAME_BYTES ? path.indexOf("/", path.length - NAME_BYTES - 1) : -1;
  const block = Buffer.concat([
    text(path.slice(cut + 1), NAME_BYTES),
    ...[octal(mode ?? (isFile ? 0o644 : 0o755), 8), octal(owner, 8), octal(owner, 8)],
    ...[octal(size, 12), octal(0, 12), text(" ".repeat(8), 8)],
    text(isFile ? "0" : target === undefined ? "5" : "2", 1),
    text(target ?? "", NAME_BYTES),
    // The names of the owners and the numbers of a device stay empty.
    text("ustar\u000000", 88),
    text(path.slice(0, Math.max(cut, 0)), 155),
    text("", 12),
  ]);
  const sum = block.reduce((total, byte) => total + byte, 0);
  block.set(octal(sum, 7), CHECKSUM_AT);
  return block;
}

function octal(value: number, bytes: number): Buffer {
  return text(value.toString(8).padStart(bytes - 1, "0"), bytes);
}

function text(value: string, bytes: number): Buffer {
  if (Buffer.byteLength(value) > bytes) throw new Error(`"${value}" is too long for a tar archive`);
  const field = Buffer.alloc(bytes);
  field.write(value);
  return field;
}
