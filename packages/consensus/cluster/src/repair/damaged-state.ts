/** Moves a damaged state out of the way. To the next start it is then missing, also after a crash. */
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { renameDurably } from "@lattice/storage";

/** Returns where it is kept. An earlier one stays, because it may be the only copy of some writes. */
export function setStateAside(directory: string): string {
  let kept = join(directory, "damaged-state");
  for (let number = 2; existsSync(kept); number++) kept = join(directory, `damaged-state-${number}`);
  move(join(directory, "state"), kept);
  return kept;
}

export function putStateBack(directory: string, kept: string): void {
  move(kept, join(directory, "state"));
}

function move(from: string, to: string): void {
  if (!existsSync(from)) return;
  rmSync(to, { recursive: true, force: true });
  renameDurably(from, to);
}
