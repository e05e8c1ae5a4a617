/** Converts errors of the disk and LMDB. */
import { isOutOfRoom, LatticeError } from "@lattice/model";
import { system } from "@lattice/system";

const NO_ROOM = new Set<unknown>(["ENOSPC", "EDQUOT", "EFBIG"]);
/** Write errors that may pass. File systems become read-only after errors. */
const REFUSED = new Set<unknown>(["EIO", "EROFS"]);
const NO_ACCESS = new Set<unknown>(["EACCES", "EPERM", "EROFS"]);
const REPLACED = "replaced";
const MDB_CORRUPTED = -30796;
/** The others are MDB_PAGE_NOTFOUND, MDB_VERSION_MISMATCH, MDB_INVALID, MDB_CURSOR_FULL and MDB_INCOMPATIBLE. */
const DAMAGED = new Set<unknown>([MDB_CORRUPTED, -30797, -30794, -30793, -30787, -30784]);

export interface Fault {
  readonly file: string;
  /** More about the location, such as "table tips, key 00ff". */
  readonly where?: string;
}

/**
 * Converts the error of a write. If the disk failed, the result is the same as for a full disk: the write is
 * taken back, and a later one may succeed. Later writes repeat everything that is not safely on disk, so it
 * does not matter what the system lost.
 */
export function toWriteError(error: unknown, fault: Fault): LatticeError {
  const code = codeOf(error) as string;
  if (!REFUSED.has(code)) return toLatticeError(error, fault);
  return new LatticeError(
    "disk-full",
    `the disk has failed to write ${fault.file} (${code}): check the disk`,
    {
      cause: error,
      details: { file: fault.file, system: code },
    },
  );
}

/** Damage that this package finds, in the form of LMDB's errors. The caller knows the file, and adds it. */
export function damage(what: string): Error {
  return Object.assign(new Error(what), { code: MDB_CORRUPTED });
}

export function mismatch(): Error {
  return damage("a row does not match its checksum");
}

export function noRoom(path: string, cause?: unknown): LatticeError {
  return new LatticeError("disk-full", `no space left to write ${path}: free some space on its disk`, {
    cause,
    details: { file: path },
  });
}

export function noAddressSpace(path: string, cause?: unknown): LatticeError {
  return new LatticeError(
    "resource-exhausted",
    `${path} does not fit into the address space of this process: restart it, raise "ulimit -v", or keep less data here`,
    { cause, details: { file: path } },
  );
}

export function wasMoved(path: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${path} was deleted, moved or replaced while in use, so nothing more is saved: restart the program that has it open`,
    { details: { file: path, cause: REPLACED } },
  );
}

/** Whether this is the error of `wasMoved`. */
export function wasReplaced(error: unknown): boolean {
  return LatticeError.from(error).details["cause"] === REPLACED;
}

export function toLatticeError(error: unknown, fault: Fault): LatticeError {
  if (error instanceof LatticeError) return error;
  const code = codeOf(error);
  const text = (error instanceof Error ? error.message : String(error)).split("\n", 1)[0]!;
  const at = fault.where === undefined ? fault.file : `${fault.file} (${fault.where})`;
  if (code === "ENOTDIR" || code === "EEXIST") {
    return new LatticeError("failed-precondition", `${at} has a file as its parent`, { cause: error });
  }
  // A copy over the folder has overwritten the table of readers in the lock file. The binding gives this error no code of its own.
  if (text.includes("MDB_BAD_RSLOT")) return wasMoved(fault.file);
  if (isOutOfRoom(error) || NO_ROOM.has(code)) return noRoom(fault.file, error);
  const options = { cause: error, details: { file: fault.file } };
  if (NO_ACCESS.has(code)) {
    return new LatticeError("permission-denied", `${at} cannot be read and written: ${text}`, options);
  }
  if (code === "ENOMEM") return noAddressSpace(fault.file, error);
  if (code === "EMFILE") {
    const advice = 'raise "ulimit -Hn", or LimitNOFILE of the service';
    return new LatticeError("resource-exhausted", `${at}: too many open files; ${advice}`, options);
  }
  const details = { ...options.details, ...(fault.where !== undefined && { part: fault.where }) };
  if (DAMAGED.has(code))
    return new LatticeError("corrupt", `${at} is damaged: ${text}`, { ...options, details });
  return new LatticeError("internal", `${at}: ${text}`, options);
}

/** LMDB reports the system's errors by their numbers. */
function codeOf(error: unknown): unknown {
  const code = error instanceof Error && "code" in error ? error.code : undefined;
  return typeof code === "number" ? (system.errorName(code) ?? code) : code;
}
