/** Parses a word of the command line as bytes: text, `hex:00ff`, `base64:AP8=`, `@file`, `-` or `text:@not-a-file`. */
import { statSync } from "node:fs";
import { devNull } from "node:os";
import { fromHex, LatticeError, utf8 } from "@lattice/model";
import { UsageError } from "../errors.ts";
import { readBoundedFile } from "../files/read-bounded.ts";

export interface ByteSources {
  /** The value of the word "-". */
  readonly input?: Uint8Array | undefined;
  /** The limit of a file. */
  readonly bytesMax?: number;
  /** Whether standard input or a pipe may be empty, because the command only reads. */
  readonly mayBeEmpty?: boolean;
}

/** Whether the word means something else than its own text. */
export function hasForm(word: string): boolean {
  return /^(text:|hex:|base64:|@|-$)/.test(word);
}

/** Returns the word that means exactly this text. */
export function literalWord(text: string): string {
  return hasForm(text) ? `text:${text}` : text;
}

export function bytesOfWord(word: string, name: string, sources: ByteSources = {}): Uint8Array {
  if (word === "-") {
    if (sources.input?.length === 0 && sources.mayBeEmpty !== true) throw emptyInput("standard input", name);
    if (sources.input !== undefined) return sources.input;
    throw new UsageError(
      `${name}: "-" reads standard input, which works only for a single command; write @FILE, or text:- for a dash`,
    );
  }
  if (word.startsWith("text:")) return utf8(word.slice(5));
  if (word.startsWith("hex:")) return parseHex(word.slice(4), name);
  if (word.startsWith("base64:")) return parseBase64(word.slice(7), name);
  if (word.startsWith("@")) return bytesOfFile(word.slice(1), name, sources);
  return utf8(word);
}

export function parseHex(text: string, name: string): Uint8Array {
  const bytes = fromHex(text);
  if (bytes === undefined) throw new UsageError(`${name}: "${text}" is not an even number of hex digits`);
  return bytes;
}

function parseBase64(text: string, name: string): Uint8Array {
  if (!/^[A-Za-z0-9+/_-]*={0,2}$/.test(text)) throw new UsageError(`${name}: "${text}" is not base64`);
  return new Uint8Array(Buffer.from(text, "base64"));
}

function bytesOfFile(path: string, name: string, { bytesMax, mayBeEmpty }: ByteSources): Uint8Array {
  try {
    const bytes = readBoundedFile(path, bytesMax);
    if (bytes.length === 0 && mayBeEmpty !== true) rejectEmptyPipe(path, name);
    return bytes;
  } catch (error) {
    throw error instanceof LatticeError ? error : unreadableFile(path, { name, error });
  }
}

/** Call it for a path that gave no bytes. A user means an empty file, but an empty pipe comes from a command that failed. */
export function rejectEmptyPipe(path: string, name: string): void {
  if (path !== devNull && !statSync(path).isFile()) throw emptyInput(`"${path}"`, name);
}

/** `name` is the field that would be empty. */
export function emptyInput(source: string, name: string): UsageError {
  const hint = ["value", "values", "content"].includes(name) ? ', or write "" for an empty value' : "";
  return new UsageError(`${source} is empty, so nothing was changed: check the command that feeds it${hint}`);
}

export function unreadableFile(path: string, { name, error }: { name: string; error: unknown }): UsageError {
  const reason = (error as NodeJS.ErrnoException).code === "ENOENT" ? "does not exist" : "cannot be read";
  return new UsageError(
    `${name}: the file "${path}" ${reason}; write text:@… for a value that starts with @`,
  );
}
