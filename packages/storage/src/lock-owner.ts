/** The text of a lock file: the id and the start time of the process that owns it. */
import { readFileSync } from "node:fs";
import { system } from "@lattice/system";

export function readOwner(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

export function ownerText(pid: number): string {
  return `${pid}\n${system.processStart(pid) ?? ""}\n`;
}

export function pidOf(owner: string): string {
  return owner.split("\n")[0] ?? "?";
}

export function isAlive(owner: string): boolean {
  const pid = Number(pidOf(owner));
  if (!Number.isInteger(pid) || pid <= 0) return false;
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return false;
  }
  return owner === ownerText(pid);
}
