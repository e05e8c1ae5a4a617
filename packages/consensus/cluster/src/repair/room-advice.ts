/** Tells the administrator of a full disk which damaged data takes space there. A member never deletes it. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { LatticeError, sizeText } from "@lattice/model";

/** Leaves other errors than `disk-full` as they are. */
export function withRoomAdvice(cause: unknown, directory: string): unknown {
  if (!(cause instanceof LatticeError) || cause.code !== "disk-full") return cause;
  const { code, message, details } = cause;
  return new LatticeError(code, `${message}${roomAdvice(directory)}`, { details, cause });
}

/** The end of a line about a full disk. Empty if no damaged data is kept. */
export function roomAdvice(directory: string): string {
  try {
    const names = readdirSync(directory).filter((name) => name.startsWith("damaged-"));
    if (names.length === 0) return "";
    const paths = names.toSorted().map((name) => join(directory, name));
    const listed = paths.map((path) => `${path} (${sizeText(bytesIn(path))})`).join(", ");
    return `; if another member is healthy, delete the damaged data in ${listed}, or else move it to another disk`;
  } catch {
    // The directory is gone, or somebody is deleting these files.
    return "";
  }
}

function bytesIn(directory: string): number {
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return names.reduce((sum, name) => sum + statSync(join(directory, name)).blocks * 512, 0);
}
