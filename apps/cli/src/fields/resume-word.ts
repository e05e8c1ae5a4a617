/**
 * The field `resume` of a stream is one word of base64url, as over HTTP and in apps. Commands print that word, and
 * `--resume` takes it back.
 */
import { isBytes } from "@lattice/rpc/reflecting";
import type { FieldWord } from "./arguments.ts";
import type { MessageType } from "./message.ts";

export interface Resumable {
  resume: Uint8Array;
}

export function hasResume({ fields }: MessageType): boolean {
  return fields.some((field) => field.name === "resume" && isBytes(field));
}

export function resumeWord({ resume }: Resumable): string {
  return Buffer.from(resume).toString("base64url");
}

/** `request.resume` is still the typed word, or a line from a file. A word that names its form has given the bytes already. */
export function decodeResume(request: Resumable, words: readonly FieldWord[]): void {
  if (words.some(({ field, word }) => field.name === "resume" && /^(text|hex|base64):/.test(word))) return;
  const word = Buffer.from(request.resume).toString("latin1").trim();
  if (!/^[\w+/-]*={0,2}$/.test(word)) return;
  const resume = Buffer.from(word, "base64");
  // A word that is too short for a byte must fail at the node, and not start the stream again.
  if (resume.length > 0 || word === "") request.resume = resume;
}
