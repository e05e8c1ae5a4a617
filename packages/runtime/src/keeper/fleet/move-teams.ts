/**
 * Implements `importKeeper` and `exportKeeper`, which move a keeper between the directory of one process and a *fleet*:
 * several processes, with their teams in PostgreSQL and a bucket (the *engines*).
 *
 * `@lattice/keeper-fleet` copies the teams. This file refuses moves that would mix two keepers, locks the directories,
 * and moves the keys, so that the keeper has the same identity afterwards.
 */
import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  assertNotOlder,
  exportDirectory,
  findKeeper,
  importDirectory,
  markAsMovedOut,
  otherKeys,
  prepareEngines,
  refuseSecondDatabase,
  type MoveReport,
} from "@lattice/keeper-fleet";
import { LatticeError, say, systemClock as clock, type Reason } from "@lattice/model";
import { IGNORE_FILE } from "@lattice/storage";
import { lockKeeperDirectory } from "../keeper-files.ts";
import { backUpKeys, hasOtherIdentity, identityIn, loadKeys } from "../keeper-keys.ts";
import { TentativeResult } from "./tentative-result.ts";
import { isOfFleet, markAsOfFleet, type ImportOptions, type MoveOptions } from "./fleet-options.ts";
import { assertHasKeys, openEngines, publicKeysOf, unfinishedImport } from "./open-engines.ts";

type Moved = MoveReport & { readonly isBackup: boolean; readonly warnings: readonly string[] };

/** `dataDirectory` becomes the directory of the fleet's first process. It may be `source` itself. */
export async function importTeams(
  source: string,
  { dataDirectory: directory, signal, isFinal = false, undoTokenKey, ...given }: ImportOptions,
): Promise<Moved> {
  const isInPlace = resolve(source) === resolve(directory);
  // A directory that was imported belongs to a fleet, but still has its teams, and can be imported again.
  if (identityIn(source) === undefined || (isOfFleet(source) && !hasTeamsFolder(source)))
    throw refusal(
      `${source} has no keeper with its teams: choose the directory of one, or a generation of its backup`,
    );
  if (!isInPlace && hasTeamsFolder(directory))
    throw refusal(`${directory} has teams of its own: choose an empty data directory`);

  using _sourceLock = locked(source);
  using _ownLock = isInPlace ? undefined : locked(directory);
  const warnings: Reason[] = [];
  await using engines = await openEngines(given, warnings);
  const keys = loadKeys(source, warnings);
  const publicKeys = publicKeysOf(keys);
  const known = await findKeeper(engines);

  if (hasOtherIdentity(directory, keys))
    throw refusal(`${directory} has the keys of another keeper: choose an empty data directory`);
  // A different key for tokens is allowed: the operator may have replaced it, and `prepareEngines` then adopts it.
  if (known !== undefined && known.identity !== publicKeys.identity)
    throw refusal(
      `${engines.database.name} has another keeper, and keepers cannot be merged: give an empty database and an empty bucket`,
    );
  if (known !== undefined && known.processCount > 0)
    throw refusal(`the keeper runs on ${engines.database.name}: stop all its processes first`);
  if (known !== undefined) {
    await refuseSecondDatabase(engines, clock);
    await assertNotOlder(source, engines, { awaitsImport: known.awaitsImport, isFinal });
  }

  const preparation = { ...publicKeys, undoTokenKey, isForImport: true };
  warnings.push(...(await prepareEngines(engines, preparation, clock.now())));
  const {
    warnings: teamWarnings,
    isSourceBackup,
    ...report
  } = await importDirectory(source, {
    ...engines,
    clock,
    signal,
    isFinal,
    // The import makes temporary copies of each team's databases here.
    directory: join(directory, "cache"),
  });
  warnings.push(...teamWarnings);
  // Despite its name, this copies the keys into any directory. The fleet's first process needs them.
  warnings.push(...(await backUpKeys(directory, keys)));

  // The mark keeps a keeper without engines from starting. A separate directory has no teams, so it always gets the
  // mark. An import in place gives it only if it is complete, and not from a backup: after a problem, the old keeper
  // must still start there to repair it, unless the import is final.
  const isComplete = isFinal || (report.problems.length === 0 && !report.isBackup);
  if (!isInPlace || isComplete) await markAsOfFleet(directory);
  // A keeper that has moved must not start in its old place, where it would confirm writes that the fleet never gets.
  if (!isSourceBackup && report.problems.length === 0) await markAsOfFleet(source);
  return { ...report, warnings: warnings.map((warning) => say(warning)) };
}

/** `dataDirectory` is the directory of one of the fleet's processes, and provides the keys. */
export async function exportTeams(
  target: string,
  { dataDirectory: directory, signal, ...given }: MoveOptions,
): Promise<Moved> {
  if (!isEmpty(target))
    throw refusal(
      `${target} is not empty: choose a new directory, or empty it if it has only an interrupted export`,
    );

  const warnings: Reason[] = [];
  await using engines = await openEngines(given, warnings);
  const known = await findKeeper(engines);
  if (known === undefined) throw refusal(`${engines.database.name} has no keeper: check its URL`);
  // The result would look like a whole keeper.
  if (known.awaitsImport) throw unfinishedImport();

  // `loadKeys` would make the keys that are missing. `directory` is not locked, because its process may be running.
  assertHasKeys(directory, engines);
  const keys = loadKeys(directory, []);
  const { identity, tokenKey } = publicKeysOf(keys);
  // The key for tokens must match too, or the export would bring back one that the operator has replaced.
  if (identity !== known.identity || tokenKey !== known.tokenKey) throw otherKeys(engines.database);

  using _targetLock = locked(target);
  using result = new TentativeResult(target);
  // Processes that run meanwhile take writes that the export lacks.
  const isBackup = known.processCount > 0;
  // An export makes no temporary files, so `directory` is passed only because the type requires it.
  const {
    pulse,
    warnings: lossWarnings,
    ...report
  } = await exportDirectory(resolve(target), {
    ...engines,
    clock,
    signal,
    directory,
    isBackup,
  });
  warnings.push(...lossWarnings);
  // Each start raises the *pulse*, a counter, so that shows a process that has stopped again. The count shows one that
  // began its start just before the export.
  const knownAfter = (await findKeeper(engines))!;
  if (!isBackup && (knownAfter.pulse > pulse || knownAfter.processCount > 0))
    throw refusal(
      `a process has started during the export, which may lack its writes: stop it, and export again`,
    );
  // The keys come last, so that no keeper starts on a part of the teams.
  await backUpKeys(target, keys);
  // After a problem, the fleet must still start, so that members can repair its teams.
  if (!isBackup && report.problems.length === 0) await markAsMovedOut(engines.database, resolve(target));
  result.keep();
  return { ...report, isBackup, warnings: warnings.map((warning) => say(warning)) };
}

/** The root of a new file system counts as empty, although it has `lost+found`. So does one that `rm *` has emptied. */
function isEmpty(directory: string): boolean {
  return (
    !existsSync(directory) ||
    readdirSync(directory).every((name) => name === "lost+found" || name === IGNORE_FILE)
  );
}

function hasTeamsFolder(directory: string): boolean {
  return existsSync(join(directory, "teams"));
}

function locked(directory: string): Disposable {
  const lock = lockKeeperDirectory(directory);
  // Otherwise releasing the lock would remove the keys that were written meanwhile.
  lock.keep();
  return { [Symbol.dispose]: () => lock.release() };
}

function refusal(text: string): LatticeError {
  return new LatticeError("failed-precondition", text);
}
