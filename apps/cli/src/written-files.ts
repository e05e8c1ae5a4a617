/** Helps to write files durably and reports errors. */
import { closeSync, fsyncSync, rmSync, writeFileSync } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { dirname } from "node:path";
import { isOutOfRoom, LatticeError, systemErrorName } from "@lattice/model";
import { system } from "@lattice/system";

const DENIED = ["permission denied", "check the rights to its directory"] as const;
const REASONS: Readonly<Record<string, readonly [reason: string, remedy?: string]>> = {
  ENOSPC: ["the disk is full", "free some space"],
  EDQUOT: ["your disk quota is used up", "free some space"],
  EFBIG: ["the file is larger than this file system or ulimit allows"],
  ENOENT: ["its directory does not exist", "create it"],
  ENOTDIR: ["a part of its path is not a directory"],
  EISDIR: ["it is a directory"],
  ENAMETOOLONG: ["its name is too long", "shorten it"],
  EACCES: DENIED,
  EPERM: DENIED,
  EROFS: ["the file system is read-only"],
  EIO: ["the disk reports an error", "check the disk"],
};

/** Only the user can read the file. Never overwrites an existing one. */
export function writeSecretFile(path: string, text: string): void {
  let file: number | undefined;
  try {
    file = system.openPrivate(path, "wx");
    writeFileSync(file, text);
    fsyncSync(file);
    system.sync(dirname(path));
  } catch (error) {
    if (file !== undefined) rmSync(path, { force: true });
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw writeError(path, error);
    throw new LatticeError("already-exists", `${path} already exists: choose another file, or move it away`, {
      cause: error,
    });
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Throws if `writeSecretFile` would fail now. Only an attempt shows that, so the file exists for a moment. */
export function assertCanCreate(path: string): void {
  writeSecretFile(path, "\n");
  rmSync(path);
}

/** Like `writeSecretFile`, for a caller that writes in parts. */
export function openSecretFile(path: string, flags: "w" | "wx"): Promise<FileHandle> {
  closeSync(system.openPrivate(path, flags));
  return open(path, "r+");
}

/** Describes system errors and returns others unchanged. `elsewhere` says how to write to another place. */
export function writeError(path: string, error: unknown, elsewhere = "choose another place"): unknown {
  const code = systemErrorName(error);
  if (code === undefined) return error;
  const [reason, remedy] = REASONS[code] ?? [`error ${code}`];
  return new LatticeError(
    isOutOfRoom(error) ? "disk-full" : "failed-precondition",
    `cannot write ${path}: ${reason}; ${remedy === undefined ? "" : `${remedy}, or `}${elsewhere}`,
    { cause: error },
  );
}
