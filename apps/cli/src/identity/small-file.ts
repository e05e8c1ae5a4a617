/** Reads files that the user names and that may be much larger than expected. */
import { createReadStream } from "node:fs";
import { LatticeError } from "@lattice/model";
import { SECRET_BYTES_MAX } from "../files/read-bounded.ts";

/**
 * Reads a file, pipe or device completely. Throws `too-large` above the maximum size, so endless devices are
 * safe.
 */
export async function readSmallFile(path: string, expected = "an exported identity"): Promise<Uint8Array> {
  const parts: Buffer[] = [];
  try {
    for await (const part of createReadStream(path, { end: SECRET_BYTES_MAX })) parts.push(part as Buffer);
  } catch (error) {
    const { code = "unknown" } = error as NodeJS.ErrnoException;
    throw new LatticeError(
      code === "ENOENT" ? "not-found" : "failed-precondition",
      `cannot read ${path}: ${code === "ENOENT" ? "no such file" : `error ${code}`}`,
      { cause: error },
    );
  }
  const all = Buffer.concat(parts);
  if (all.length <= SECRET_BYTES_MAX) return all;
  throw new LatticeError(
    "too-large",
    `${path} has more than ${SECRET_BYTES_MAX} bytes, so it is not ${expected}`,
  );
}
