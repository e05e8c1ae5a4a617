/**
 * A file that an import reads. A signed export needs several passes, because all of it is checked before
 * anything is written. A pipe or standard input ("-") can be read only once, so it is first copied to a temporary
 * file.
 *
 * Every pass reads up to the size that the file had when it was opened.
 */
import { randomUUID } from "node:crypto";
import { open, rm, type FileHandle } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { equalBytes, LatticeError, systemErrorName } from "@lattice/model";
import { EXPORT_MAGIC } from "@lattice/rpc/backup";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { writeError } from "../written-files.ts";

const CHUNK_BYTES = 64 << 10;
const REASONS: Readonly<Record<string, string>> = {
  ENOENT: "no such file",
  EISDIR: "it is a directory",
  EACCES: "permission denied",
};

export class InputFile implements AsyncDisposable {
  readonly path: string;
  readonly size: number;
  readonly #context: Context;
  readonly #handle: FileHandle;

  private constructor(context: Context, file: { path: string; handle: FileHandle; size: number }) {
    this.#context = context;
    this.path = file.path;
    this.#handle = file.handle;
    this.size = file.size;
  }

  /** A pipe is not read beyond `textBytesMax`, unless it has a signed export. The caller must check `size`. */
  static async open(context: Context, path: string, textBytesMax = Infinity): Promise<InputFile> {
    try {
      const handle = await (path === "-"
        ? spool(standardInput(context), textBytesMax)
        : openSeekable(path, textBytesMax));
      const { size } = await handle.stat();
      return new InputFile(context, { path, handle, size });
    } catch (error) {
      const code = systemErrorName(error);
      // Only errors of the system are reworded. The test for `LatticeError` is merely defensive.
      if (code === undefined || error instanceof LatticeError) throw error;
      throw new LatticeError(
        code === "ENOENT" ? "not-found" : "failed-precondition",
        `cannot read ${path}: ${REASONS[code] ?? `error ${code}`}`,
        { cause: error },
      );
    }
  }

  /** The name in messages. */
  get name(): string {
    return this.path === "-" ? "standard input" : this.path;
  }

  /** Returns the first chunk, from which callers detect the format. */
  start(): Promise<Buffer> {
    return this.#read(0);
  }

  isSigned(): Promise<boolean> {
    return isSigned(this.#handle);
  }

  /** Returns all of the file. */
  async bytes(): Promise<Uint8Array> {
    const bytes = new Uint8Array(this.size);
    let offset = 0;
    for await (const chunk of this.chunks("reading")) {
      bytes.set(chunk, offset);
      offset += chunk.length;
    }
    return bytes;
  }

  /** Reads the file from its start. `activity` names the pass in the progress line, as in "checking a.csv: 40 %". */
  async *chunks(activity: string): AsyncGenerator<Buffer> {
    for (let offset = 0; offset < this.size;) {
      this.#context.signal.throwIfAborted();
      this.#context.progress(`${activity} ${this.name}: ${Math.floor((100 * offset) / this.size)} %`);
      const chunk = await this.#read(offset);
      // The file has become shorter, and the loop would never end.
      if (chunk.length === 0)
        throw new LatticeError("conflict", "the file changed while it was read: try again");
      offset += chunk.length;
      yield chunk;
    }
  }

  /** Adds the file's name to the error of `work`. A `UsageError` is about the flags and not the file, so it stays. */
  async named<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (cause) {
      if (cause instanceof UsageError) throw cause;
      const { code, message } = LatticeError.from(cause);
      throw new LatticeError(code, `${this.name}: ${message}`, { cause });
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#handle.close();
  }

  async #read(position: number): Promise<Buffer> {
    const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, this.size - position));
    const { bytesRead } = await this.#handle.read(buffer, 0, buffer.length, position);
    return buffer.subarray(0, bytesRead);
  }
}

/** `streams` is undefined at the prompt and in a script, where standard input is not free for data. */
function standardInput({ session }: Context): AsyncIterable<Uint8Array> {
  const { streams } = session.options;
  if (streams === undefined) throw new UsageError("- works only for a single command: name a file");
  return streams.input;
}

/**
 * Anything but a regular file is copied like a pipe, and its stream then closes `handle`. For a directory, the copy
 * fails with EISDIR.
 */
async function openSeekable(path: string, textBytesMax: number): Promise<FileHandle> {
  const handle = await open(path);
  return (await handle.stat()).isFile() ? handle : spool(handle.createReadStream(), textBytesMax);
}

/** Copies a stream to a temporary file, and returns that file open. */
async function spool(chunks: AsyncIterable<Uint8Array>, textBytesMax: number): Promise<FileHandle> {
  const path = join(tmpdir(), `lattice-import-${randomUUID()}`);
  // Only errors of the temporary file go through `fail`. `InputFile.open` reports the others as errors of reading.
  const fail = (error: unknown): never => {
    throw writeError(path, error, "set TMPDIR to another place");
  };
  const handle = await open(path, "wx+", 0o600).catch(fail);
  try {
    // The open handle keeps the content. Without a name, the file disappears even if the process is killed.
    await rm(path);
    let size = 0;
    for await (const chunk of chunks) {
      // On a handle, `writeFile` continues at the current position, and writes all of the chunk.
      await handle.writeFile(chunk).catch(fail);
      size += chunk.length;
      if (size > textBytesMax && !(await isSigned(handle))) break;
    }
    return handle;
  } catch (error) {
    await handle.close();
    throw error;
  }
}

async function isSigned(handle: FileHandle): Promise<boolean> {
  const { buffer } = await handle.read({ buffer: Buffer.alloc(EXPORT_MAGIC.length), position: 0 });
  return equalBytes(buffer, EXPORT_MAGIC);
}
