/** Implements the commands for the account. */
import { codeIn, counted, LatticeError, reasonOf } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { offerName } from "../people/offer-name.ts";
import { assertDeliverable, deliveryOf, noteIfPrinted } from "../people/phrase-delivery.ts";
import { wantsPhrase } from "../people/phrase-flags.ts";
import { readPhrase } from "../people/read-phrase.ts";
import { PAGE_FLAG, pageUrl, showToken } from "../people/show-invite.ts";
import { oneLine } from "../print/text.ts";
import { rejectStraySecret } from "../line/pasted-secrets.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";
import { accountLines, hasCopies, hasNamesake, teamLines } from "./account-lines.ts";
import { assertConfirmed } from "./team-steps.ts";
import { confirmMove, EARLIER_BACKUPS, withMove } from "./with-move.ts";
import { withPhrase } from "./with-phrase.ts";

export async function showStatus(context: Context): Promise<void> {
  const { client, output, signal } = context;
  const account = await (await client()).node.getAccount({ refresh: true }, { signal });
  if (account.state !== "none") return show(context, account);
  output.show("Account", account, () => []);
  output.note('this device has no account; "team create", "team join" and "account save" make one');
}

export async function savePhrase(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { output, signal } = context;
  if (wantsPhrase(args)) await node.confirmPhrase({ phrase: await readPhrase(context, args) }, { signal });
  else if (!(await takePhraseOff(context, args)))
    throw new LatticeError(
      "failed-precondition",
      'the phrase is no longer on this device; "account phrase --phrase" checks your copy, and "account new-phrase" replaces a lost one',
    );
  const account = await node.getAccount({ refresh: true }, { signal });
  output.show("Account", account, () => []);
  const isPrinted = !wantsPhrase(args) && args.value("save-phrase") === "-";
  if (!isPrinted) output.note("your copy is right, and the phrase is not on this device");
  for (const text of account.warnings) output.warn(text);
}

/** Returns false if the user has saved it before. */
async function takePhraseOff(context: Context, args: CommandArguments): Promise<boolean> {
  const { node } = await context.client();
  const { signal } = context;
  const { phrase } = await node.showPhrase({}, { signal });
  if (phrase === "") return false;
  const { keepers } = await node.getAccount({}, { signal });
  await deliveryOf(context, args, keepers)(phrase);
  await node.confirmPhrase({ phrase }, { signal });
  noteIfPrinted(
    context,
    args,
    'and has deleted them from this device: "account phrase --phrase" checks your copy, and "account new-phrase" replaces a lost one',
  );
  return true;
}

export async function linkDevice(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { output, session, signal } = context;
  if (args.has("no-wait") && session.options.isEmbedded === true && session.options.mode === "one-shot")
    throw new UsageError(
      "a link works only while this node runs, and --embedded ends it with the command: leave out --no-wait",
    );
  const page = args.value(PAGE_FLAG.name);
  const before = page === undefined ? "" : `${pageUrl(page)}#`;
  await adoptStores(context, args);
  await takePhraseOff(context, args);
  // Scripts give these flags, and may run at a terminal.
  await offerName(context, { mayAsk: !args.has("no-wait") && args.value("save-phrase") === undefined });
  const reply = await node.linkDevice({}, { signal });
  context.progress(undefined);
  await showToken(context, reply, {
    before,
    hasQrCode: args.has("qr") || session.options.console.isTerminal,
  });
  output.note(
    'run "account join" with it within ten minutes; that device acts as you, so give it to nobody else',
  );
  if (args.has("no-wait")) return;
  const linked = await node.awaitLink({ link: reply.token }, { signal });
  reportLink(context, linked, "this device finishes that when it next reaches the keepers");
}

/** A link brings only the teams that the account lists, so a new account begins with those that this device has. */
async function adoptStores(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { output, signal } = context;
  const { state, implicit } = await node.getAccount({}, { signal });
  if (state !== "none" && implicit !== true) return;
  const { warnings, warningCodes } = await withPhrase(context, args, (given) =>
    node.saveAccount(given, { signal }),
  );
  // The account's status repeats all other warnings.
  for (const text of warnings.filter((_, at) => warningCodes[at] === "phrase-added-late")) output.warn(text);
}

export async function joinAccount(context: Context, args: CommandArguments): Promise<void> {
  rejectStraySecret("account join", args.text("link"));
  const { node } = await context.client();
  const { ask, output, signal } = context;
  if (args.has("bring-teams")) await confirmMove(context, args);
  else if (args.has("yes") || ask === undefined)
    assertConfirmed(args, "the maker of this link gets all present and future teams of this device");
  else {
    const [answer] = await ask(["Have you made this link yourself? Its maker gets all your teams. [y/N] "]);
    if (!/^y(es)?$/i.test(answer!.trim())) throw new LatticeError("cancelled", "this device has not joined");
  }
  if (args.has("bring-teams") && !wantsPhrase(args))
    output.note("give the phrase of the device that has made the link");
  const proof = args.has("bring-teams") && {
    phrase: await readPhrase(context, args),
    force: args.has("force"),
  };
  context.progress("joining the account and its teams");
  const linked = await withMove(context, args, (move) =>
    node.joinAccount({ link: args.text("link"), ...proof, ...move }, { signal }),
  );
  output.show("LinkedDevice", linked, () => teamLines(linked.account!, output.paint));
  warnOfNamesakes(context, linked.account!);
  if (args.has("bring-teams")) output.note(EARLIER_BACKUPS);
  reportLink(context, linked, "the rest follows when the other device is online");
}

function reportLink({ output }: Context, { name, done, account }: daemon.LinkedDevice, rest: string): void {
  const { teams, warnings } = account!;
  for (const text of warnings) output.warn(text);
  const count = teams.filter(({ state }) => state === "member").length;
  if (done) output.note(`done: ${oneLine(name)} is in the account and in ${counted(count, "team")}`);
  else output.warn(`${oneLine(name)} is in the account, but not all teams and keepers know it yet: ${rest}`);
}

export async function recover(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { output, signal } = context;
  if (args.has("bring-teams")) await confirmMove(context, args);
  const request = {
    keeper: args.maybeText("keeper") ?? "",
    force: args.has("force"),
    phrase: await readPhrase(context, args),
  };
  context.progress("entering the account and its teams");
  const reply = await withMove(context, args, (move) =>
    node.recoverAccount({ ...request, ...move }, { signal }),
  ).catch((error: unknown) => explainOtherPhrase(context, args, error));
  output.show("RecoverAccountReply", reply, () => teamLines(reply.account!, output.paint));
  for (const text of reply.failures) output.warn(text);
  // The account's warnings would repeat the failures, but those of a move show only this once.
  if (reply.failures.length === 0 || args.has("bring-teams"))
    for (const text of reply.account!.warnings) output.warn(text);
  if (args.has("bring-teams")) output.note(EARLIER_BACKUPS);
  warnOfNamesakes(context, reply.account!);
  if (reply.account!.state === "active" && reply.account!.devices.length > 1)
    output.note(
      'your other devices are still members: see "account status", and "account remove-device" for lost ones',
    );
  await offerName(context, { mayAsk: false });
  if (reply.failures.length > 0)
    throw new LatticeError(
      "unavailable",
      `${counted(reply.failures.length, "team is", "teams are")} not back yet: run "account recover" again later, or "team leave" for one that you are no longer in`,
    );
}

/** The node asks for an address if it lacks the phrase's account. On a device with an account, the phrase is the cause. */
async function explainOtherPhrase(context: Context, args: CommandArguments, cause: unknown): Promise<never> {
  if (codeIn(reasonOf(cause))?.code !== "keeper-needed" || args.has("bring-teams")) throw cause;
  const { state, implicit } = await (await context.client()).node.getAccount({}, { signal: context.signal });
  if (state === "none" || implicit === true) throw cause;
  const text = `this is not the phrase of this device's account: give that one; for another account of yours, add the address of its keeper or device${state === "active" ? ", and --bring-teams" : ""}`;
  throw new LatticeError("invalid-argument", text, { cause });
}

export async function save(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { signal, session } = context;
  const request = { force: args.has("force"), keeper: args.value("keeper") ?? "" };
  // A repeated command has no phrase to write, so its file may exist.
  if (args.value("save-phrase") !== undefined && !wantsPhrase(args)) {
    const { phraseSaved } = await node.getAccount({}, { signal });
    if (!phraseSaved) assertDeliverable(context, args);
  }
  const saved = await withPhrase(context, args, (given) =>
    node.saveAccount({ ...request, ...given }, { signal }),
  );
  const name = args.value("name");
  if (name !== undefined) await node.renamePerson({ name }, { signal });
  const account = { ...saved, name: name ?? saved.name };
  const canShow =
    args.value("save-phrase") !== undefined ||
    (context.ask !== undefined && session.options.console.isTerminal);
  if (account.phraseSaved || !canShow) return show(context, account);
  await showWithPhrase(context, args, account).catch((error: unknown) => {
    context.output.warn('the account has been updated: run "account phrase" to get its phrase');
    throw error;
  });
}

export async function newPhrase(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { signal } = context;
  assertDeliverable(context, args);
  const old = wantsPhrase(args) && { oldPhrase: await readPhrase(context, args) };
  const before = await node.getAccount({}, { signal });
  const account = await node.renewAccount({ force: args.has("force"), ...old }, { signal });
  if (account.phraseSaved) {
    show(context, account);
    return context.output.note("those were the words of an earlier phrase, so your present one stays");
  }
  await showWithPhrase(context, args, account).catch((error: unknown) => {
    context.output.warn('the new phrase is in use: if you have not got it, run "account phrase"');
    throw error;
  });
  context.output.note(EARLIER_BACKUPS);
  if (old === false && before.phraseSaved)
    context.output.note(
      'the old words still open your earlier account, with its private tables; if you have them, "account new-phrase --phrase" ends them',
    );
}

/** Keeps the warnings that only the call has given. */
async function showWithPhrase(
  context: Context,
  args: CommandArguments,
  account: daemon.Account,
): Promise<void> {
  const { node } = await context.client();
  const { signal } = context;
  const before = (await node.getAccount({}, { signal })).warnings;
  await takePhraseOff(context, args);
  const now = await node.getAccount({ refresh: true }, { signal });
  show(context, {
    ...now,
    warnings: [...account.warnings.filter((text) => !before.includes(text)), ...now.warnings],
  });
}

export async function deleteAccount(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { output, signal } = context;
  const isEnded = (await node.getAccount({}, { signal })).state === "ended";
  assertConfirmed(
    args,
    isEnded
      ? "this device deletes its copies of the account and of the teams that it is out of; other devices keep theirs"
      : "you leave all teams, and those without other people are destroyed with all their data",
  );
  const reply = await withPhrase(context, args, (given) =>
    node.deleteAccount({ force: args.has("force"), ...given }, { signal }),
  );
  output.show("PartingReply", reply, () => []);
  for (const text of reply.warnings) output.warn(text);
  output.note(
    `the account is gone from this device${isEnded ? "" : "; keepers delete what was destroyed after 30 days"}`,
  );
}

function warnOfNamesakes({ output }: Context, { teams, devices }: daemon.Account): void {
  const own = devices.find(({ self }) => self);
  if (own !== undefined && hasNamesake(own, devices))
    output.note(
      `another device of yours is also named "${oneLine(own.name)}"; "node set-name NAME" renames this one`,
    );
  for (const [name, same] of Map.groupBy(
    teams.filter(({ state }) => state === "member"),
    (team) => team.name,
  ))
    if (same.length > 1)
      output.warn(
        `${same.length} teams are named "${oneLine(name)}" (${same.map(({ id }) => shortHex(id)).join(", ")}): rename one with "store name NAME --team ID"`,
      );
}

function show(context: Context, account: daemon.Account): void {
  const { output } = context;
  const style = { paint: output.paint, isExplained: isAtTerminal(context) };
  output.show("Account", account, () => accountLines(account, style));
  for (const text of account.warnings) output.warn(text);
  // A user whose data is on other devices may have chosen to do without a keeper.
  const isExplained = account.warnings.length > 0 || hasCopies(account);
  if (!isExplained && account.whyUnsaved !== undefined) output.note(oneLine(account.whyUnsaved));
}
