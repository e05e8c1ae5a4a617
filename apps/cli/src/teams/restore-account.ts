/** Implements `account restore`. */
import { codeIn, LatticeError, reasonOf } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { verifyExport } from "@lattice/rpc/backup";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { readPhrase } from "../people/read-phrase.ts";
import { storeKey } from "../session/store-key.ts";
import { InputFile } from "../transfer/input-file.ts";
import { importOne, importRoots } from "../transfer/signed/import-signed.ts";
import { adoptAccount, noteRootsImported, recoverRoot } from "../transfer/signed/phrase-recovery.ts";
import { verifyAll, type Verified } from "../transfer/signed/verified-files.ts";
import { teamLines } from "./account-lines.ts";
import { accountOfFile, backupFilesIn } from "./backup-files.ts";
import { succeeds } from "./succeeds.ts";

export async function restoreAccount(context: Context, args: CommandArguments): Promise<void> {
  const directory = args.text("dir");
  const paths = backupFilesIn(directory);
  if (paths.length === 0)
    throw new LatticeError(
      "not-found",
      `${directory} has no backup: name the directory that "account backup" has written`,
    );
  const request = { phrase: await readPhrase(context, args), force: args.has("force") };
  const files: InputFile[] = [];
  const intact: Verified[] = [];
  const verify = async (path: string): Promise<void> => {
    files.push(await InputFile.open(context, path));
    intact.push(...(await verifyAll(context, files.slice(-1), verifyExport)));
  };
  try {
    for (const path of paths) await succeeds(context, "", verify(path));
    intact.sort((a, b) => Number(a.header.createdMs - b.header.createdMs));
    const isWhole = await restore(context, intact, request);
    await report(context);
    if (!isWhole || intact.length < paths.length)
      throw new LatticeError(
        "unavailable",
        "not everything is back: follow the warnings and repeat the command, or restore another backup too",
      );
  } finally {
    for (const file of files) await file[Symbol.asyncDispose]();
  }
}

/** Returns whether all teams and files are back. */
async function restore(
  context: Context,
  all: readonly Verified[],
  request: { phrase: string; force: boolean },
): Promise<boolean> {
  const { counts, roots } = await importRoots(
    context,
    all.filter((each) => accountOf(each) === undefined),
  );
  const reply = await enterAccount(context, all, { request, counts }).catch((error) =>
    noteRootsImported(context, error),
  );
  const { stores } = await (
    await context.client()
  ).store.list({ rootsOnly: true }, { signal: context.signal });
  const wanted = [undefined, ...stores.filter(({ ofAccount }) => ofAccount === true).map(storeKey)];
  const listed = new Set(reply.account!.teams.map(({ id }) => String(id)));
  // The phrase need not cover a store outside the account.
  for (const [store, { id, name }] of roots)
    if (!listed.has(String(id)))
      await succeeds(context, name || store, recoverRoot(context, { store, ...request }));
  let isWhole = reply.failures.length === 0;
  for (const each of all) {
    if (!wanted.includes(accountOf(each))) {
      context.output.note(`skipped ${each.file.name}, which belongs to another phrase`);
      continue;
    }
    const importing = importOne(context, each, counts.get(each)).then((warnings) =>
      warnings.forEach((text) => context.output.warn(text)),
    );
    if (!(await succeeds(context, "", importing))) isWhole = false;
  }
  return isWhole;
}

/** A backup keeps the account of a replaced phrase. The newest is tried first, so that the others stay off this device. */
async function enterAccount(
  context: Context,
  all: readonly Verified[],
  { request, counts }: { request: { phrase: string; force: boolean }; counts: Map<Verified, number> },
): Promise<daemon.RecoverAccountReply> {
  const accounts = Map.groupBy(all.toReversed(), accountOf);
  accounts.delete(undefined);
  for (const files of accounts.size > 0 ? accounts.values() : [[]]) {
    for (const [file, count] of (await importRoots(context, files)).counts) counts.set(file, count);
    const reply = await adoptAccount(context, request).catch(explainOtherAccount);
    if (reply !== undefined) return reply;
  }
  throw new LatticeError(
    "not-found",
    'the backup has no account with this phrase: it needs the one that you had when you made it, so check each word, or give an earlier phrase; with only a newer one, run "account recover"; if the file of the account is lost, run "store import --phrase" with the others',
  );
}

function accountOf({ file }: Verified): string | undefined {
  return accountOfFile(file.path);
}

/** The roots of the backup are here by now, so a recovery needs no address. */
function explainOtherAccount(cause: unknown): never {
  if (codeIn(reasonOf(cause))?.code !== "account-exists") throw cause;
  const text =
    'this device has another account: if both are yours, run "account recover --bring-teams", and then restore again';
  throw new LatticeError("already-exists", text, { cause });
}

async function report({ client, output, signal }: Context): Promise<void> {
  const account = await (await client()).node.getAccount({}, { signal });
  if (!output.json) output.lines(teamLines(account, output.paint));
  output.note(
    'if another device or member still runs and is not found, run "peer connect" with the address from its "node status"; if it has joined after this backup, first run "store import" with its backup or export',
  );
  output.note('sync with those first, then remove lost devices with "account remove-device"');
}
