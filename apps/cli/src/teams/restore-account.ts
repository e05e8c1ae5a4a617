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
import { listRoots, NewRoots } from "../transfer/signed/new-roots.ts";
import { adoptAccount, recoverRoots } from "../transfer/signed/phrase-recovery.ts";
import { idOf, verifyAll, type Verified } from "../transfer/signed/verified-files.ts";
import { teamLines } from "./account-lines.ts";
import { accountOfFile, backupFilesIn } from "./backup-files.ts";
import { succeeds } from "./succeeds.ts";
import { confirmMove, EARLIER_BACKUPS, withMove } from "./with-move.ts";

interface Restore {
  readonly args: CommandArguments;
  readonly phrase: string;
  /** The intact files, oldest first. */
  readonly files: readonly Verified[];
  /** The number of new writes in the root of each file, for the summary of its full import. */
  readonly counts: Map<Verified, number>;
}

export async function restoreAccount(context: Context, args: CommandArguments): Promise<void> {
  const directory = args.text("dir");
  const paths = backupFilesIn(directory);
  if (paths.length === 0)
    throw new LatticeError(
      "not-found",
      `${directory} has no backup: name the directory that "account backup" has written`,
    );
  if (args.has("bring-teams")) await confirmMove(context, args);
  const phrase = await readPhrase(context, args);
  const files: InputFile[] = [];
  const intact: Verified[] = [];
  const verify = async (path: string): Promise<void> => {
    files.push(await InputFile.open(context, path));
    intact.push(...(await verifyAll(context, files.slice(-1), verifyExport)));
  };
  try {
    for (const path of paths) await succeeds(context, "", verify(path));
    intact.sort((a, b) => Number(a.header.createdMs - b.header.createdMs));
    const isWhole = await restoreFiles(context, { args, phrase, files: intact, counts: new Map() });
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
async function restoreFiles(context: Context, restore: Restore): Promise<boolean> {
  const { output } = context;
  const newRoots = await NewRoots.of(context, restore.files);
  const { account, failures } = await newRoots.undoIfFails(enterAccount(context, restore));
  const isMove = restore.args.has("bring-teams");
  // Of the account's usual warnings, only the one about an outdated copy concerns a restore.
  for (const [at, text] of account!.warnings.entries())
    if (isMove || account!.warningCodes[at] === "role-unconfirmed") output.warn(text);
  if (isMove) output.note(EARLIER_BACKUPS);
  const opensOthers = await enterUnlisted(context, restore, account!);
  // A store without encryption can be read without being a member, so it stays.
  const removed = await newRoots.removeUnentered(({ encrypted }) => encrypted === true);

  const wanted = [undefined, ...(await ownAccounts(context))];
  let isWhole = failures.length === 0 && opensOthers;
  for (const each of restore.files) {
    if (!wanted.includes(accountOf(each))) {
      output.note(`skipped ${each.file.name}, which belongs to another phrase`);
      continue;
    }
    if (removed.includes(rootOf(each))) {
      output.note(`skipped ${each.file.name}, which this device cannot read`);
      isWhole = false;
      continue;
    }
    const importing = importOne(context, each, restore.counts.get(each)).then((warnings) =>
      warnings.forEach((text) => output.warn(text)),
    );
    if (!(await succeeds(context, "", importing))) isWhole = false;
  }
  return isWhole;
}

/** Imports the roots of the teams, and enters the account of the phrase. */
async function enterAccount(context: Context, restore: Restore): Promise<daemon.RecoverAccountReply> {
  const { args, phrase, files, counts } = restore;
  const addRoots = async (account: string | undefined): Promise<void> => {
    const group = files.filter((each) => accountOf(each) === account);
    for (const [file, count] of (await importRoots(context, group)).counts) counts.set(file, count);
  };
  const mustStay = !args.has("bring-teams") && (await isAccountInUse(context));
  const wanted = await accountOfPhrase(restore);
  // A move cannot be undone, and would fetch an account that the backup lacks from a keeper or another device.
  if (wanted === undefined && !mustStay) throw noAccount();

  await addRoots(undefined);
  if (wanted !== undefined && (!mustStay || (await ownAccounts(context)).includes(wanted)))
    await addRoots(wanted);
  const reply = await withMove(context, args, (move) =>
    adoptAccount(context, { phrase, force: args.has("force"), ...move }),
  ).catch(explainOtherAccount);
  if (reply === undefined && mustStay) throw otherAccount();
  if (reply === undefined || !(await belongsTo(context, files, reply.account!))) throw noAccount();
  return reply;
}

/** A backup also keeps the accounts of replaced phrases. Returns the id of the one that this phrase determines. */
async function accountOfPhrase({ files, phrase }: Restore): Promise<string | undefined> {
  // The import is dynamic, so that other commands do not load the kernel.
  const { isAccountOfPhrase } = await import("@lattice/runtime/internal/account-of-phrase");
  const file = files.find(
    (each) => accountOf(each) !== undefined && isAccountOfPhrase(each.header.stores[0]!.genesis, phrase),
  );
  return file && accountOf(file);
}

/** The node replaces an account that is implicit, or has neither a team nor a phrase that is written down. */
async function isAccountInUse({ client, signal }: Context): Promise<boolean> {
  const { phraseSaved, teams, implicit } = await (await client()).node.getAccount({}, { signal });
  return implicit !== true && (phraseSaved || teams.length > 0);
}

/** The phrase of the device's own account always opens that account, whatever the backup has. */
async function belongsTo(
  context: Context,
  files: readonly Verified[],
  account: daemon.Account,
): Promise<boolean> {
  const own = [...(await ownAccounts(context)), ...account.teams.map(storeKey)];
  return files.some((each) => own.includes(rootOf(each)));
}

/** Tries the phrase on the stores that the account does not list. Returns whether this device can read them all. */
async function enterUnlisted(
  context: Context,
  { files, phrase }: Restore,
  account: daemon.Account,
): Promise<boolean> {
  const listed = account.teams.map(storeKey);
  let readsAll = true;
  for (const root of await listRoots(context)) {
    const store = storeKey(root);
    const file = files.find((each) => rootOf(each) === store && accountOf(each) === undefined)?.file;
    if (file === undefined || listed.includes(store)) continue;
    const entering = recoverRoots(context, { stores: [store], phrase }).catch(explainOtherPhrase);
    const isEntered = await succeeds(context, root.name || file.name, entering);
    if (!isEntered && root.encrypted === true) readsAll = false;
  }
  return readsAll;
}

async function ownAccounts(context: Context): Promise<string[]> {
  return (await listRoots(context)).filter(({ ofAccount }) => ofAccount === true).map(storeKey);
}

function accountOf({ file }: Verified): string | undefined {
  return accountOfFile(file.path);
}

function rootOf({ header }: Verified): string {
  return idOf(header.stores[0]!);
}

function explainOtherAccount(cause: unknown): never {
  throw codeIn(reasonOf(cause))?.code === "account-exists" ? otherAccount() : cause;
}

function noAccount(): LatticeError {
  return new LatticeError(
    "not-found",
    'the backup has no account with this phrase: it needs the one that you had when you made it, so check each word, or give an earlier phrase; with only a newer one, run "account recover"; if the file of the account is lost, run "store import --phrase" with the others',
  );
}

function otherAccount(): LatticeError {
  return new LatticeError(
    "already-exists",
    "this device has an account with another phrase: give that one, even for an older backup; if the backup is of another account of yours, repeat the command with --bring-teams",
  );
}

/** The phrase has opened the account, so the user must not doubt its words. */
function explainOtherPhrase(cause: unknown): never {
  const problem = codeIn(reasonOf(cause))?.code;
  if (problem !== "phrase-wrong" && problem !== "invite-invalid") throw cause;
  const text =
    'this phrase is not in the store, which may have removed you before you made it: if the store has an earlier phrase of yours, give that to "store import --phrase"; otherwise ask a member for an invite';
  throw new LatticeError("permission-denied", text, { cause });
}

async function report({ client, output, signal }: Context): Promise<void> {
  const account = await (await client()).node.getAccount({}, { signal });
  if (!output.json) output.lines(teamLines(account, output.paint));
  output.note(
    'if another device or member still runs and is not found, run "peer connect" with the address from its "node status"; if it has joined after this backup, first run "store import" with its backup or export',
  );
  output.note('sync with those first, then remove lost devices with "account remove-device"');
}
