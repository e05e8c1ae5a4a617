/** Puts the system's errors about files into one line for an operator. */
import { LatticeError, systemErrorName, type ErrorCode } from "@lattice/model";

type Fault = readonly [code: ErrorCode, text: string];

const DENIED: Fault = [
  "permission-denied",
  "permission is denied; check its owner, and run this as the keeper's user",
];
const WRONG_KIND: Fault = ["failed-precondition", "a file and a folder are mixed up there; check the path"];
const NO_DESCRIPTOR: Fault = [
  "resource-exhausted",
  'too many files are open; raise "ulimit -Hn", or LimitNOFILE of the service',
];

const FAULTS: Readonly<Record<string, Fault>> = {
  EROFS: ["failed-precondition", "its disk is read-only; check that disk, and mount it for writing"],
  ENOSPC: ["disk-full", "its disk is full; free some space"],
  EDQUOT: ["disk-full", "its disk quota is used up; free some space"],
  EFBIG: ["disk-full", 'the file would be too large; raise "ulimit -f", or use another file system'],
  EIO: ["failed-precondition", "its disk has failed; check that disk"],
  ENOENT: ["failed-precondition", "it is missing; check the path and its mount"],
  ENAMETOOLONG: ["invalid-argument", "its name is too long; check the path"],
  ELOOP: ["failed-precondition", "its links form a loop; check the path"],
  EACCES: DENIED,
  EPERM: DENIED,
  EISDIR: WRONG_KIND,
  ENOTDIR: WRONG_KIND,
  EEXIST: WRONG_KIND,
  EMFILE: NO_DESCRIPTOR,
  ENFILE: NO_DESCRIPTOR,
};

/**
 * Also replaces an error that only quotes one of the system. Any other passes through `LatticeError.from`. `place` is
 * named if the system names no file, as after a failed write.
 */
export function diskError(error: unknown, place: string = "a file of the keeper"): LatticeError {
  const cause = quotedIn(error);
  const name = systemErrorName(cause);
  if (name === undefined) return LatticeError.from(error);

  // A copy or a link fails at its target, unless its source is missing.
  const { path, dest } = cause as { path?: string; dest?: string };
  const file = name === "ENOENT" ? path : (dest ?? path);
  const unknown: Fault = ["failed-precondition", `the system reports ${name}; check its disk or mount`];
  const fault = FAULTS[name] ?? (file === undefined ? undefined : unknown);
  if (fault === undefined) return LatticeError.from(error);
  return new LatticeError(fault[0], `cannot use ${file ?? place}: ${fault[1]}`, { cause });
}

function quotedIn(error: unknown): unknown {
  if (!(error instanceof LatticeError) || !(error.cause instanceof Error)) return error;
  return error.message.includes(error.cause.message) ? error.cause : error;
}
