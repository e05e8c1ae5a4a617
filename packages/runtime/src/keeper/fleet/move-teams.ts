/** Implements `importKeeper` and `exportKeeper`. */
import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  exportDirectory,
  findKeeper,
  importDirectory,
  otherKeys,
  prepareEngines,
  type MoveReport,
} from "@lattice/keeper-fleet";
import { equalBytes, LatticeError, systemClock as clock } from "@lattice/model";
import { KEEPER_IDENTITY_FILE } from "../../data-directory.ts";
import { lockKeeperDirectory } from "../keeper-files.ts";
import { backUpKeys, loadKeys } from "../keeper-keys.ts";
import { isOfFleet, markAsOfFleet, type MoveOptions } from "./fleet-options.ts";
import { assertHasKeys, openEngines, publicKeysOf } from "./open-engines.ts";

export async function moveIn(
  source: string,
  { dataDirectory: directory, signal, isFinal = false, ...given }: MoveOptions & { isFinal?: boolean },
): Promise<MoveReport & { isBackup: boolean }> {
  if (!hasKey(source) || (isOfFleet(source) && !existsSync(join(source, "teams"))))
    throw refusal(
      `${source} has no keeper with its teams: choose the directory of one, or a generation of its backup`,
    );
  if (resolve(source) !== resolve(directory) && existsSync(join(directory, "teams")))
    throw refusal(`${directory} has teams of its own: choose an empty data directory`);
  using _source = locked(source);
  using _own = resolve(source) === resolve(directory) ? undefined : locked(directory);
  await using engines = openEngines(given);
  const keys = loadKeys(source, []);
  const known = await findKeeper(engines);
  if (hasKey(directory) && !equalBytes(loadKeys(directory, []).seed, keys.seed))
    throw refusal(`${directory} has the keys of another keeper: choose an empty data directory`);
  if (known !== undefined && known.identity !== publicKeysOf(keys).identity)
    throw refusal(
      `${engines.database.name} has another keeper, and keepers cannot be merged: give an empty database and an empty bucket`,
    );
  if (known !== undefined && known.processCount > 0)
    throw refusal(`the keeper runs on ${engines.database.name}: stop all its processes first`);
  await prepareEngines(engines, publicKeysOf(keys), clock.now());
  const report = await importDirectory(source, {
    ...engines,
    clock,
    signal,
    isFinal,
    directory: join(directory, "cache"),
  });
  await backUpKeys(directory, keys);
  // After a problem, the old keeper must be able to start, and repair it.
  if (resolve(source) !== resolve(directory) || (report.problems.length === 0 && !report.isBackup))
    await markAsOfFleet(directory);
  return report;
}

/** The keys come last, so that no keeper starts on a part of the teams. */
export async function moveOut(
  target: string,
  { dataDirectory: directory, signal, ...given }: MoveOptions,
): Promise<MoveReport & { isBackup: boolean }> {
  if (existsSync(target) && readdirSync(target).some((name) => name !== "lost+found"))
    throw refusal(`${target} is not empty: choose a new directory`);
  await using engines = openEngines(given);
  const known = await findKeeper(engines);
  if (known === undefined) throw refusal(`${engines.database.name} has no keeper: check its URL`);
  assertHasKeys(directory, engines);
  const keys = loadKeys(directory, []);
  const isBackup = known.processCount > 0;
  if (publicKeysOf(keys).identity !== known.identity || publicKeysOf(keys).tokenKey !== known.tokenKey)
    throw otherKeys(engines.database);
  using _ = locked(target);
  const report = await exportDirectory(resolve(target), { ...engines, clock, signal, directory, isBackup });
  await backUpKeys(target, keys);
  return { ...report, isBackup };
}

function hasKey(directory: string): boolean {
  return existsSync(join(directory, KEEPER_IDENTITY_FILE));
}

function locked(directory: string): Disposable {
  const lock = lockKeeperDirectory(directory);
  lock.keep();
  return { [Symbol.dispose]: () => lock.release() };
}

function refusal(text: string): LatticeError {
  return new LatticeError("failed-precondition", text);
}
