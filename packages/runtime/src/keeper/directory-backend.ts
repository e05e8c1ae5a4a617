/** The startBackend of a keeper with one process, whose truth is in its directory. */
import { Keeper, KeeperDirectory } from "@lattice/keeper";
import { WatchedBackup } from "./backup/watched-backup.ts";
import { assertNotOfFleet } from "./fleet/fleet-options.ts";
import type { StartBackend, BackendOptions } from "./backend.ts";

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
      keep() {
        backup?.keep({ onBack: () => void keeper.sweep() });
        opened.add(() => backup?.hurry());
      },
    };
  };
}
