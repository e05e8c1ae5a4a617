/** Reads input that must fit into memory. It stops at a limit, so a huge file or an endless pipe costs no more than that. */
import { closeSync, openSync, readSync } from "node:fs";
import { LatticeError, sizeText } from "@lattice/model";

/** No request to a node is larger. */
export const INPUT_BYTES_MAX = 8 << 20;
/** The limit of a recovery phrase, a passphrase, a token or an identity. */
export const SECRET_BYTES_MAX = 64 << 10;
const PART_BYTES = 64 << 10;

/** `name` is the source in the error `too-large`. */
export async function readStream(
  stream: AsyncIterable<Uint8Array>,
  { name, bytesMax }: { name: string; bytesMax: number },
): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of stream) {
    size += part.length;
    if (size > bytesMax) throw tooLarge(name, bytesMax);
    parts.push(part);
  }
  return Buffer.concat(parts);
}

/** Also reads a pipe or a device. Throws `too-large`, or the error of the system. */
export function readBoundedFile(path: string, bytesMax = INPUT_BYTES_MAX): Uint8Array {
  const descriptor = openSync(path, "r");
  try {
    const buffer = Buffer.allocUnsafe(PART_BYTES);
    const parts: Uint8Array[] = [];
    for (let size = 0; size <= bytesMax;) {
      const count = readSync(descriptor, buffer);
      if (count === 0) return new Uint8Array(Buffer.concat(parts));
      parts.push(Buffer.from(buffer.subarray(0, count)));
      size += count;
    }
    throw tooLarge(`the file "${path}"`, bytesMax);
  } finally {
    closeSync(descriptor);
  }
}

function tooLarge(name: string, bytesMax: number): LatticeError {
  return new LatticeError(
    "too-large",
    `${name} has more than ${sizeText(bytesMax)}, which is too large here: check that it is the right input, or split it`,
  );
}
