/**
 * Implements the calls of `app.account`, and `app.joinAccount` and `app.recover`. `account.ts` documents each. An
 * account ties a person's devices and teams to one recovery phrase.
 *
 * The node does the work. A call here checks its options, because an app without types can pass anything, and sends a
 * request. Open teams may hold typing that the node lacks, so an export, a move and each way of leaving first run
 * `saveEdits`. A function that only checks and forwards is still `async`, so that a failed check rejects.
 *
 * A device *moves* if it enters an account although it has another one, and takes its teams along. `bringTeams` asks
 * for that.
 *
 * `request` sends one of the node's named calls, and `operate` an operation with more options: a move, or a dry run.
 */
import { usingLink } from "#device";
import { linkStart, lossesIn, problemOf, type AccountDevice, type Problem } from "@lattice/handle";
import { checkArguments } from "@lattice/model";
import { pageAddress } from "../devices/page-address.ts";
import { passkeyCalls } from "../passkeys/passkey-calls.ts";
import { invalid } from "../schema/table-schema.ts";
import { saveLeftMarks } from "../news/table-news.ts";
import { openTeamsOf, saveEdits } from "../open-teams.ts";
import { withProgress } from "../with-progress.ts";
import { withRetries } from "../with-retries.ts";
import { accountAccess, NO_STORE, type AccountAccess, type AccountHost } from "./account-access.ts";
import type { Account, RecoverOptions, RemoveFromAccountOptions, WithAccount } from "./account.ts";
import { withCalls } from "./device-calls.ts";
import { openPrivateTables } from "./open-private-tables.ts";
import { whileEnding } from "./team-ending.ts";

/** The calls without the live values, which `app-account.ts` adds. */
type AccountCalls = Omit<Account, "status" | "isSaved"> & Pick<WithAccount, "joinAccount" | "recover">;

/** As the time of a device's loss, this asks the node for its default, which is now. */
const SINCE_NOW = 0;

export function accountCalls(host: AccountHost): AccountCalls {
  const access = accountAccess(host);
  const { accountSchema, teamOptions, device, request, operate } = access;

  return {
    ...passkeyCalls(access),
    open: async () => await openPrivateTables(accountSchema().tables ?? {}, await teamOptions()),
    rename: async (name) => await request("renameAccount", name),
    showPhrase: () => request("showPhrase", undefined),
    confirmPhrase: async (words) => await request("confirmPhrase", words),

    async link(options = {}) {
      // The link leads to the current page by default. A spread, unlike a default value, lets `page: undefined`
      // override that, and the app then gets a plain text.
      const { page, signal } = { page: pageAddress(), ...options };
      const start = page === undefined ? "" : linkStart(page);
      // `isForPage` makes the node check that the link has an address which a browser can dial.
      return start + (await request("linkDevice", { isForPage: page !== undefined }, signal));
    },

    linked: async (link, { signal } = {}) => await request("awaitLink", link, signal),
    joinAccount: (link, options) => joinAccount(access, link, options),
    recover: (options) => recover(access, options),

    // A new phrase means a new account, to which the device moves with its teams.
    async newPhrase(options = {}) {
      await saveEdits(options);
      const { warnings } = await operate("renewAccount", { force: options.force }, options.signal);
      return warnings;
    },

    removeDevice: (removed, options) => removeDevice(access, removed, options),

    async leave(team, options = {}) {
      const { phrase, withoutPhrase, force = false, signal } = options;
      const store = typeof team === "string" ? team : team.id;
      checkArguments("account.leave", [store], ["the id of the team: string"]);
      await saveEdits(options);
      const open = openTeamsOf(await teamOptions()).filter((each) => each.store.id === store);
      const problems = await whileEnding(open, () =>
        request("leaveTeam", { store, phrase, withoutPhrase, force }, signal),
      );
      await removePreview(access);
      return problems;
    },

    async save(options = {}) {
      const { phrase, token, force = false, signal } = options;
      return await request("saveAccount", { phrase, token, force }, signal);
    },

    async export(options = {}) {
      await saveEdits(options);
      // Few visits need the code for ZIP files, so it loads only now.
      const { exportAccount } = await import("./export-account.ts");
      return await exportAccount(await device(), { ...options, schema: host.schema });
    },

    signOut: async (options) =>
      await whileEnding(openTeamsOf(await teamOptions()), () => signOut(access, options)),
    delete: async (options) =>
      await whileEnding(openTeamsOf(await teamOptions()), () => deleteAccount(access, options)),
  };
}

async function joinAccount(
  { request, operate }: AccountAccess,
  link: string,
  options: Parameters<WithAccount["joinAccount"]>[1] = {},
): ReturnType<WithAccount["joinAccount"]> {
  const { signal, onRetry, ...choices } = options;

  const joinOnce = async (): ReturnType<WithAccount["joinAccount"]> => {
    // The other choices, such as `phrase` and `force`, apply only to a move.
    if (!choices.bringTeams) return await request("joinAccount", { link, name: choices.name }, signal);
    await saveEdits(options);
    const moved = await operate("joinAccount", { ...choices, link }, signal);
    return { isDone: moved.done, problems: moved.account!.warnings };
  };
  // `usingLink` removes the link from the address of the page, once it has worked or can never work.
  return await usingLink(link, () => withRetries({ signal, onRetry }, joinOnce));
}

async function recover(access: AccountAccess, options: RecoverOptions): Promise<Problem[]> {
  const { phrase, name, bringTeams, oldPhrase, force = false, signal } = options;
  // The app's schema may give the keeper's address as a function that fetches it.
  const keeperOption = options.keeper ?? access.accountSchema().keeper;
  const keeper = typeof keeperOption === "function" ? await keeperOption() : keeperOption;
  const recovery = { phrase, keeper, name, force };

  const askNode = async (): Promise<Problem[]> => {
    if (!bringTeams) return await access.request("recoverAccount", recovery, signal);
    await saveEdits(options);
    const moved = await access.operate("recoverAccount", { ...recovery, bringTeams, oldPhrase }, signal);
    // A team that has failed is in the warnings too, but only while this device has no copy of it.
    const repeatsFailure = ({ code, data }: Problem): boolean =>
      code === "team-missing" &&
      moved.failures.some((failure) => failure.code === code && failure.data.team === data.team);
    return [...moved.failures, ...moved.account!.warnings.filter((warning) => !repeatsFailure(warning))];
  };
  const device = await access.device();
  const { onProgress } = options;
  // `withProgress` also sends requests to the node, so `withCalls` keeps that running until the last report.
  return await withCalls(device, () => withProgress({ device, onProgress }, askNode));
}

async function removeDevice(
  { request, operate }: AccountAccess,
  removed: AccountDevice | string,
  options: RemoveFromAccountOptions = {},
): Promise<Problem[]> {
  const {
    since = SINCE_NOW,
    keep = [],
    keepAdmitted,
    dryRun,
    phrase,
    withoutPhrase,
    force = false,
    signal,
  } = options;
  // `since` may be a `Date` or a number, so it is checked here and not above.
  const sinceMs = Math.floor(Number(since));
  if (Number.isNaN(sinceMs) || sinceMs < 0) throw invalid("since must be a Date, or milliseconds since 1970");

  const removal = {
    device: keyOf(removed),
    keep: keep.map(keyOf),
    keepAdmitted,
    sinceMs,
    phrase,
    withoutPhrase,
    force,
  };
  if (dryRun) {
    const { warnings, teams, failures } = await operate("removeFromAccount", { ...removal, dryRun }, signal);
    // A dry run lists what each team would lose, and the teams in which the removal would fail. Data that only the
    // removed device holds is a loss only with `force`: otherwise the removal fetches it first, or fails.
    return [...warnings, ...teams.flatMap((team) => lossesIn(team.removal!, force)), ...failures];
  }
  return await request("removeFromAccount", removal, signal);
}

async function signOut(access: AccountAccess, options?: Parameters<Account["signOut"]>[0]): Promise<void> {
  const device = await access.device();
  await saveEdits(options);
  await saveLeftMarks(device);
  // The device checks the options. It refuses to delete the person's only key to a team, except for the team that
  // `store` names, which by default is its only one. An account's user means to keep all teams, so this names none.
  const request = { ...options, store: NO_STORE };
  await access.holdCallsDuring(device.signOut(request)).catch(async (refusal: unknown) => {
    // The node asks for the phrase if a passkey may be all that holds it.
    if (problemOf(refusal).code !== "phrase-needed") throw refusal;
    const { phraseForSignOut } = await import("../passkeys/passkey-steps.ts");
    const phrase = await phraseForSignOut(access, refusal, options?.signal);
    await access.holdCallsDuring(device.signOut({ ...request, phrase }));
  });
  await removePreview(access);
}

/** Removes the rows that the page has saved for a reload. */
async function removePreview(access: AccountAccess): Promise<void> {
  const { previews } = await access.teamOptions();
  previews?.write();
}

async function deleteAccount(
  access: AccountAccess,
  options: Parameters<Account["delete"]>[0] = {},
): Promise<Problem[]> {
  const { phrase, withoutPhrase, force = false, signal } = options;
  // With `force`, a rich text that cannot be saved does not stop the deletion.
  await saveEdits({ force: true });

  // `withCalls` keeps the node running across the steps. `isWrite` keeps the deletion from running twice if another tab
  // takes over the node.
  const device = await access.device();
  return await withCalls(device, async (calls) => {
    const deletion = { phrase, withoutPhrase, force };
    const problems = await calls.request("deleteAccount", deletion, { signal, isWrite: true });
    await removePreview(access);
    // A team that was never in the account stays on the device. A sign-out would delete it, with the device's key.
    const remainingStores = await calls.request("list", undefined);
    if (remainingStores.length > 0) return problems;
    // The account is gone, so the call has succeeded even if the device must keep its key.
    return await access.holdCallsDuring(device.signOut({ store: NO_STORE })).then(
      () => problems,
      (error: unknown) => [...problems, problemOf(error)],
    );
  });
}

function keyOf(device: { readonly key: string } | string): string {
  const key = typeof device === "string" ? device : device?.key;
  checkArguments("account.removeDevice", [key], ["the key of a device: string"]);
  return key;
}
