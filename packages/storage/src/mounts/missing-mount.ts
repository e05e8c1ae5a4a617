/** An empty mount point looks like a new directory. Only the machine's own list of disks shows the difference. */
import { readFileSync } from "node:fs";
import { LatticeError } from "@lattice/model";
import { realPath } from "../real-path.ts";

/** Files in the format of fstab(5). */
export interface MountTables {
  readonly wanted: string;
  readonly mounted: string;
}

const LINUX: MountTables = { wanted: "/etc/fstab", mounted: "/proc/self/mounts" };

/** Throws `failed-precondition` if the directory belongs on a disk that is not mounted. */
export function refuseMissingMount(directory: string, tables: MountTables = LINUX): void {
  const mounted = mountPointsIn(tables.mounted);
  if (mounted.length === 0) return;
  const path = `${realPath(directory)}/`;
  const missing = mountPointsIn(tables.wanted).find(
    (point) => path.startsWith(`${point}/`) && !mounted.includes(point),
  );
  if (missing === undefined) return;
  throw new LatticeError(
    "failed-precondition",
    `${directory} is empty, and ${missing} is not mounted: mount it, or remove it from ${tables.wanted}`,
  );
}

/** Leaves out the root, which is always there. */
function mountPointsIn(table: string): string[] {
  const points = Array.from(textOf(table).matchAll(/^[ \t]*[^#\s]\S*[ \t]+(\/\S*)/gm), ([, point]) => point!);
  return points.map((point) => unescaped(point).replace(/\/+$/, "")).filter((point) => point !== "");
}

function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    // Other systems and most containers lack these files.
    return "";
  }
}

/** A space in a path is written as `\040`. */
function unescaped(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, octal: string) =>
    String.fromCodePoint(Number.parseInt(octal, 8)),
  );
}
