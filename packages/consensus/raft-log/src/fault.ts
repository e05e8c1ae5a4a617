/** Converts errors of the file system to `LatticeError`. */
import { isOutOfRoom, LatticeError, systemErrorName, type ErrorCode } from "@lattice/model";

const CODES: Readonly<Record<string, ErrorCode>> = {
  EACCES: "permission-denied",
  EPERM: "permission-denied",
  EROFS: "permission-denied",
  ENOTDIR: "failed-precondition",
};
/** File systems become read-only (EROFS) after errors. */
const REFUSED = new Set(["EIO", "EROFS"]);

/** A failed disk gets the code `disk-full`, because the remedy is the same: open the log again later. */
export function toWriteError(error: unknown, path: string): LatticeError {
  const system = systemErrorName(error);
  if (system === undefined || !REFUSED.has(system)) return toLatticeError(error, path);
  const options = { details: { file: path, system }, cause: error };
  return new LatticeError("disk-full", `the disk has failed to write ${path} (${system})`, options);
}

export function wasReplaced(path: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${path} was deleted, moved or replaced while in use, so nothing more is saved: restart the program that has it open`,
    { details: { file: path } },
  );
}

export function toLatticeError(error: unknown, path: string): LatticeError {
  if (error instanceof LatticeError) return error;
  const code = isOutOfRoom(error) ? "disk-full" : CODES[systemErrorName(error) ?? ""];
  const text = error instanceof Error ? error.message : String(error);
  return new LatticeError(code ?? "internal", `${path}: ${text}`, { details: { file: path }, cause: error });
}
