/** Moves a keeper between a directory and the engines of several machines (docs/run/grow-a-keeper.md). */
import type { TeamProblem } from "@lattice/keeper";
import type { MoveOptions } from "./fleet-options.ts";

export interface MovedKeeper {
  /** Those that have arrived whole. Each person's account counts as one. */
  readonly teamCount: number;
  readonly problems: readonly TeamProblem[];
  /** Whether the source may have later writes. */
  readonly isBackup: boolean;
}

/**
 * Copies a stopped keeper, or a generation of its backup, into the engines. A repetition copies only what has changed.
 * After a backup, no process starts until the keeper itself is imported, unless `isFinal` says that it is lost.
 */
export async function importKeeper(
  source: string,
  options: MoveOptions & { readonly isFinal?: boolean },
): Promise<MovedKeeper & { readonly unchangedCount: number }> {
  return await (await import("./move-teams.ts")).moveIn(source, options);
}

/** Writes a directory on which one process can start. If processes run meanwhile, it lacks their later writes, and `isBackup` is set. */
export async function exportKeeper(target: string, options: MoveOptions): Promise<MovedKeeper> {
  return await (await import("./move-teams.ts")).moveOut(target, options);
}
