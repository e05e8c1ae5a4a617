/**
 * The default backend of `openKeeper`: one process, with all teams in its own directory, and optionally a backup in another.
 *
 * The outer function checks the directory before the keeper's keys exist. The function that it returns starts the keeper.
 * All that is added to `opened` is closed in reverse order.
 */
import { Keeper, KeeperDirectory } from "@lattice/keeper";
import type { BackendOptions, StartBackend } from "./backend.ts";
import { WatchedBackup } from "./backup/watched-backup.ts";
import { assertNotOfFleet } from "./fleet/fleet-options.ts";

export function directoryBackend(
  backupDirectory: string | undefined,
  { directory, opened }: BackendOptions,
): StartBackend {
  assertNotOfFleet(directory);

  return async (options, keys) => {
    const { random, log } = options;
    const backup = await WatchedBackup.open({ directory, backupDirectory, keys, log });
    opened.add(() => backup?.close());

    const disk = new KeeperDirectory({ directory, backup, random, log });
    const keeper = new Keeper({ ...options, disk });
    opened.add(() => keeper.close());

    return {
      keeper,
      figures: () => keeper.figures(),
      freeBytes: () => disk.freeBytes(),
      backUp: () => keeper.backUp(),
      noteStarted() {
        // When a hung backup works again, a sweep copies the teams that it has missed.
        backup?.noteStarted({ onRecovery: () => void keeper.sweep() });
        // This runs before the keeper closes, which would otherwise wait long for a hung backup.
        opened.add(() => backup?.noteStopping());
      },
    };
  };
}
