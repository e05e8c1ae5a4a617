/** Moves a damaged state out of the way. To the next start it is then missing, also after a crash. */
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { renameDurably } from "@lattice/storage";

/** Returns where it is kept. It replaces the last damaged state, so that a bad disk does not fill up with them. */
export function setStateAside(directory: string): string {
  const kept = join(directory, "damaged-state");
  move(join(directory, "state"), kept);
  return kept;
}

export function putStateBack(directory: string): void {
  move(join(directory, "damaged-state"), join(directory, "state"));
}

function move(from: string, to: string): void {
  if (!existsSync(from)) return;
  rmSync(to, { recursive: true, force: true });
  renameDurably(from, to);
}
