/** Implements `account backup`. */
import { mkdirSync } from "node:fs";
import { equalBytes, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { oneLine } from "../print/text.ts";
import { isStrangerTo } from "../session/is-stranger.ts";
import { storeHex } from "../session/store-key.ts";
import { exportSigned } from "../transfer/export.ts";
import { writeError } from "../written-files.ts";
import { accountOfFile, backupFileOf, backupFilesIn } from "./backup-files.ts";
import { succeeds } from "./succeeds.ts";

export async function backUpAccount(context: Context, args: CommandArguments): Promise<void> {
  const client = await context.client();
  const { output, signal } = context;
  const directory = args.text("dir");
  const account = await client.node.getAccount({}, { signal });
  if (account.state === "none")
    throw new LatticeError("failed-precondition", 'this device has no account: run "account save" first');
  const { stores } = await client.store.list({ rootsOnly: true, inner: true }, { signal });
  const roots = rootsToSave(stores, account);
  const others = new Set(prepare(directory, { mayReplace: args.has("force") }));
  const missing = account.teams.filter(({ state }) => state === "missing");
  for (const { name } of missing)
    output.warn(`${oneLine(name)} is not on this device: run "account recover", or add --accept-incomplete`);
  const failed = args.has("accept-incomplete") ? [] : missing.map(({ name }) => name);
  for (const store of roots.filter((root) => !missing.some(({ id }) => equalBytes(id, root.id)))) {
    const name = oneLine(store.name) || storeHex(store).slice(0, 8);
    if (await isLocked(context, store)) {
      output.warn(
        `${name} is left out, because this device is not a member and cannot read it: "store delete" removes it`,
      );
      continue;
    }
    const path = backupFileOf(directory, store);
    others.delete(path);
    if (!(await succeeds(context, name, exportSigned(context, args, { store, path })))) failed.push(name);
    else if (store.encrypted !== true) output.note(`${name} is not encrypted, and neither is its file`);
  }
  for (const path of others)
    if (accountOfFile(path) !== undefined)
      output.note(`${path} belongs to another phrase: it stays, and a restore with yours skips it`);
    else output.warn(`${path} is not from this backup: move it away, unless a restore should import it too`);
  for (const gap of account.backupGaps) output.warn(gap);
  if (!account.phraseSaved)
    output.warn('a restore needs the recovery phrase, which is only on this device: run "account phrase"');
  if (failed.length > 0)
    throw new LatticeError(
      "unavailable",
      `the backup lacks all or part of ${oneLine(failed.join(", "))}: follow the warnings, and repeat it with --force`,
    );
  const opensAll = account.backupGaps.length === 0;
  if (!opensAll && !args.has("accept-incomplete"))
    throw new LatticeError(
      "failed-precondition",
      "the backup is written, but your phrase would not bring all of it back: follow the warnings, and repeat it with --force; or add --accept-incomplete",
    );
  output.note(`"account restore" brings ${opensAll ? "it" : "the rest"} back, with your recovery phrase`);
}

/** An import of somebody else's encrypted export leaves such a store, of which not even the name can be read. */
async function isLocked(context: Context, root: daemon.Store): Promise<boolean> {
  return root.encrypted === true && root.name === "" && (await isStrangerTo(context, root));
}

/** The account comes first, because a recovery refuses a team that is older than its listing there. */
function rootsToSave(stores: readonly daemon.Store[], account: daemon.Account): daemon.Store[] {
  // The status still shows a team that this device has left if the person is in it, or if the copy has stranded data.
  const shown = [...account.teams, ...account.unlistedTeams];
  const isGivenUp = ({ id, status }: daemon.Store): boolean =>
    status === "destroyed" || (status === "left" && !shown.some((team) => equalBytes(team.id, id)));
  return stores
    .filter((store) => store.parentId.length === 0 && (store.ofAccount === true || !isGivenUp(store)))
    .sort((a, b) => Number(b.ofAccount === true) - Number(a.ofAccount === true));
}

/** Returns the exports that are there already. */
function prepare(directory: string, { mayReplace }: { mayReplace: boolean }): string[] {
  const earlier = backupFilesIn(directory);
  if (earlier.length > 0 && !mayReplace)
    throw new LatticeError(
      "already-exists",
      `${directory} already has a backup: choose another directory, or add --force`,
    );
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw writeError(directory, error);
  }
  return earlier;
}
