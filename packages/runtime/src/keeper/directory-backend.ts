/**
 * The default backend of `openKeeper`: one process, with all teams in its own directory, and optionally a backup in
 * another.
 *
 * The outer function checks the directory before the keeper's keys exist. The function that it returns starts the
 * keeper. All that is added to `opened` is closed in reverse order, when the keeper stops or if its start fails.
 */
import { gauge, type Metric } from "@lattice/http/metrics";
import { findGraveLosses, Keeper, KeeperDirectory, type KeeperFigures } from "@lattice/keeper";
import { LatticeError, type Wording } from "@lattice/model";
import { SECOND_MS } from "@lattice/model/internal/time-units";
import type { BackendOptions, StartBackend } from "./backend.ts";
import { WatchedBackup } from "./backup/watched-backup.ts";
import { assertNotOfFleet } from "./fleet/fleet-options.ts";

export function directoryBackend(
  { backupDirectory, wording }: { backupDirectory: string | undefined; wording: Wording | undefined },
  { directory, opened, isInPlace }: BackendOptions,
): StartBackend {
  // A *fleet* is a keeper of several processes. Its teams are in a database, so here they would all seem lost.
  assertNotOfFleet(directory);
  const [loss] = findGraveLosses(directory);
  if (loss !== undefined) throw new LatticeError("failed-precondition", loss);

  return async (options, keys) => {
    const { random, log } = options;
    // This is undefined without a `backupDirectory`. The backup's disk may *hang*, and the keeper then goes on without
    // it.
    const backup = await WatchedBackup.open({ directory, backupDirectory, keys, log, wording });
    opened.add(() => backup?.close());

    const disk = new KeeperDirectory({ directory, isInPlace, backup, random, log });
    const keeper = new Keeper({ ...options, disk });
    opened.add(() => keeper.close());

    return {
      keeper,
      figures: () => keeper.figures(),
      freeBytes: () => disk.freeBytes(),
      async backUp({ isNew }) {
        if (isNew) await backup?.beginNew();
        return await keeper.backUp();
      },
      isBackupFailing: () => backup?.isFailing === true,
      metrics: () => backupMetrics(keeper.figures()),
      // `openKeeper` calls this when all steps of the start have succeeded.
      noteStarted() {
        // When a hung backup works again, a *sweep* copies the teams that it has missed. A sweep is the keeper's hourly
        // maintenance. It never rejects, so nobody needs to wait for it.
        backup?.noteStarted({ onRecovery: () => void keeper.sweep() });
        // This closer shortens the wait of `keeper.close` for a hung backup, so it must run first, and therefore be
        // added later. It could also be added directly after that closer.
        opened.add(() => backup?.noteStopping());
      },
    };
  };
}

/** A fleet lacks these, because PostgreSQL's tools back it up. An alert for old backups would never end there. */
function backupMetrics({ backupMs, isBackupStalled }: KeeperFigures): Metric[] {
  return [
    gauge(
      "lattice_keeper_backup_timestamp_seconds",
      "Start of the last backup without an error, or 0.",
      backupMs / SECOND_MS,
    ),
    gauge(
      "lattice_keeper_backup_stalled",
      "1 while the backup is gone or does not answer.",
      Number(isBackupStalled),
    ),
  ];
}
