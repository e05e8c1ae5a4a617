/** Reads the body of an answer, but no more than a limit, so that a faulty server cannot fill the memory. */
import { ERROR_BYTES_MAX } from "../limits.ts";
import { S3Failure } from "./s3-failure.ts";

/** A refusal that is too long counts as empty, because its status still says enough. */
export async function readBody(response: Response, bytesMax: number): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let roomBytes = response.ok ? bytesMax : ERROR_BYTES_MAX;
  for await (const part of response.body ?? []) {
    roomBytes -= part.length;
    if (roomBytes < 0 && response.ok) throw new S3Failure("its answer is too large");
    if (roomBytes < 0) return new Uint8Array(0);
    parts.push(part);
  }
  // A copy has its own memory, which a small `Buffer` shares with others.
  return new Uint8Array(Buffer.concat(parts));
}
