/** Checks the machine and the data directory without a node. */
import { statfsSync, statSync, type Stats } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { counted } from "@lattice/model";
import { ok, problem, warning, type Finding } from "@lattice/model/internal/finding";
import { system } from "@lattice/system";

/** Below the first limit, `node doctor` warns. Below the second, it reports a problem. */
const FREE_BYTES_LOW = 512 * 2 ** 20;
const FREE_BYTES_MIN = 32 * 2 ** 20;
const SEED_BYTES = 32;

export function examineMachine(directory: string): Finding<string>[] {
  try {
    return examine(directory);
  } catch (error) {
    const { code, path = directory } = error as NodeJS.ErrnoException;
    if (code !== "EACCES" && code !== "EPERM") throw error;
    const remedy = "run this as the user of the node, or choose another directory with --data";
    return [problem("data directory", `no permission to read ${path}`, remedy)];
  }
}

function examine(directory: string): Finding<string>[] {
  const stats = statOf(directory);
  const findings = [ok("Node", `${process.version} on ${process.platform}-${process.arch}`)];
  if (stats === undefined) {
    const text = `${directory} does not exist yet`;
    return [
      ...findings,
      warning(
        "data directory",
        text,
        "lattice --daemon creates it; to use another one, set --data or LATTICE_DATA",
      ),
    ];
  }
  return [
    ...findings,
    examineDirectory(directory, stats),
    ...examineIdentity(directory),
    examineRoom(directory),
  ];
}

function examineDirectory(directory: string, stats: Stats): Finding<string> {
  if (!stats.isDirectory()) {
    return problem(
      "data directory",
      `${directory} is not a directory`,
      "move it away, or choose another one with --data",
    );
  }
  const { isPrivate, rights, remedy } = system.exposureOf(directory);
  if (!isPrivate) return warning("data directory", `${directory} can be read by others (${rights})`, remedy);
  return ok("data directory", `${directory}, ${rights}`);
}

function examineIdentity(directory: string): Finding<string>[] {
  const path = join(directory, "identity.key");
  const stats = statOf(path);
  if (stats === undefined) return [];
  if (stats.size !== SEED_BYTES) {
    const remedy = "restore it from a backup, or move it away to start with a new identity";
    return [
      problem("identity", `${path} has ${counted(stats.size, "byte")}, but a key has ${SEED_BYTES}`, remedy),
    ];
  }
  const { isPrivate, remedy } = system.exposureOf(path);
  if (!isPrivate)
    return [problem("identity", `${path} can be read by others; the node does not start`, remedy)];
  return [ok("identity", "exists, readable only by its owner")];
}

function examineRoom(directory: string): Finding<string> {
  const { bavail, bsize } = statfsSync(directory);
  const free = bavail * bsize;
  const text = `${Math.floor(free / 2 ** 20)} MiB free`;
  if (free < FREE_BYTES_MIN)
    return problem("disk", text, "free some space: the node refuses writes when the disk is full");
  if (free < FREE_BYTES_LOW) return warning("disk", text, "free some space soon");
  return ok("disk", text);
}

function statOf(path: string): Stats | undefined {
  return statSync(path, { throwIfNoEntry: false });
}
