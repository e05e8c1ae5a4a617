/** The text of a lock file: the id and the start time of the process that owns it. */
import { readFileSync } from "node:fs";

export function readOwner(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

export function ownerText(pid: number): string {
  return `${pid}\n${startOf(pid)}\n`;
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

/** Returns the start time of a process in system ticks; empty if it is unknown. */
function startOf(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // Counts from the last bracket, because the second field is the command's name, which may contain anything.
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19] ?? "";
  } catch {
    return "";
  }
}
