/** Implements the calls of `WithAccount`, over the device of an app. */
import { usingLink } from "#device";
import {
  checkText,
  Handle,
  linkStart,
  supplyTokens,
  lossesIn,
  type AccountStatus,
  type Argument,
  type CallName,
  type Device,
  type Operations,
  type Reply,
} from "@lattice/handle";
import { checkOptions, LatticeError } from "@lattice/model";
import { pageAddress } from "../devices/page-address.ts";
import { REOPEN_PAUSE_MS } from "../limits.ts";
import { teamOver, type TeamOptions } from "../open-team.ts";
import { passkeyCalls } from "../passkeys/passkey-calls.ts";
import { rowsService } from "../rows-service.ts";
import { invalid, TableSchema } from "../schema/table-schema.ts";
import { saveEdits } from "../team-parts.ts";
import type { AppSchema, Team } from "../team.ts";
import { withProgress } from "../with-progress.ts";
import { withRetries } from "../with-retries.ts";
import type { Account, WithAccount } from "./account.ts";
import { shareOf, withCalls } from "./device-calls.ts";

export interface AccountPlace {
  readonly schema: AppSchema;
  readonly teamOptions: () => Promise<TeamOptions>;
}

type AccountCalls = Omit<Account, "status" | "isSaved"> &
  Pick<WithAccount, "joinAccount" | "recover"> & {
    readonly watch: (signal: AbortSignal, device?: Device) => AsyncIterable<AccountStatus>;
    /** The id of the first team that is on a device. */
    readonly firstTeam: (device: Device) => Promise<string | undefined>;
  };

const FORCED = { phrase: "string?", force: "boolean?" } as const;

const PARTING = { ...FORCED, withoutPhrase: "boolean?" } as const;
const MOVING = { ...FORCED, name: "string?", bringTeams: "boolean?", oldPhrase: "string?" } as const;

export function accountCalls(place: AccountPlace): AccountCalls {
  const account = (): NonNullable<AppSchema["account"]> => {
    if (place.schema.account !== undefined) return place.schema.account;
    throw invalid("the app has no accounts: give defineApp the option account");
  };
  const teamOptions = (): Promise<TeamOptions> => {
    account();
    return place.teamOptions();
  };
  const { keeperToken } = place.schema;
  const device = async () => (await teamOptions()).device;
  const request = async <Name extends CallName>(
    name: Name,
    argument: Argument<Name>,
    signal?: AbortSignal,
  ): Promise<Reply<Name>> =>
    await withCalls(await device(), (calls) =>
      calls.request(name, argument, { signal, isWrite: name !== "awaitLink" }),
    );
  const operate = async <Name extends keyof Operations>(
    name: Name,
    given: Parameters<Operations[Name]>[0],
    signal?: AbortSignal,
  ) =>
    (await request("operate", { name, store: "", request: given! }, signal)) as Awaited<
      ReturnType<Operations[Name]>
    >;
  const signOut: Account["signOut"] = async (options) => {
    const { device: own, previews } = await teamOptions();
    await saveEdits(options);
    await own.signOut({ ...options, store: "" });
    previews?.write();
  };
  const self: AccountCalls = {
    ...passkeyCalls(account, request),
    async *watch(signal, given) {
      // A sign-out ends the node, and the next one has no account.
      for (let idleCount = 0; !signal.aborted; idleCount++) {
        // A node that stays closed answers at once, and this loop would leave no turn to anything else.
        if (idleCount > 1) await new Promise((resolve) => setTimeout(resolve, REOPEN_PAUSE_MS));
        const share = shareOf(given ?? (await device()));
        try {
          if (keeperToken && !given) void supplyTokens(share.calls, keeperToken, share.until(signal));
          for await (const status of share.calls.stream("watchAccount", undefined, { signal })) {
            idleCount = 0;
            yield status;
          }
        } catch (error) {
          if (LatticeError.from(error).code !== "closed") throw error;
        } finally {
          await share.close();
        }
      }
    },
    async firstTeam(given) {
      for await (const { teams } of self.watch(new AbortController().signal, given))
        return teams.find(({ state }) => state === "member")?.id;
      return undefined;
    },
    open: async () => await openPrivate(account().tables ?? {}, await teamOptions()),
    rename: async (name) => await request("renameAccount", text("the name", name)),
    showPhrase: () => request("showPhrase", undefined),
    confirmPhrase: async (words) => await request("confirmPhrase", text("the phrase", words)),
    async link(options = {}) {
      checkOptions("link", options, { page: "string?" });
      const { page, signal } = { page: pageAddress(), ...options };
      const start = page === undefined ? "" : linkStart(page);
      return start + (await request("linkDevice", { isForPage: page !== undefined }, signal));
    },
    linked: async (link, { signal } = {}) => await request("awaitLink", text("the link", link), signal),
    async joinAccount(link, options = {}) {
      checkOptions("joinAccount", options, { ...MOVING, onRetry: "function?" });
      const { signal, onRetry, ...choices } = options;
      const join = async (): ReturnType<WithAccount["joinAccount"]> => {
        if (!choices.bringTeams) return await request("joinAccount", { link, name: choices.name }, signal);
        await saveEdits(options);
        const moved = await operate("joinAccount", { ...choices, link }, signal);
        return { isDone: moved.done, problems: moved.account!.warnings };
      };
      return await usingLink(text("the link", link), () => withRetries({ signal, onRetry }, join));
    },
    async recover(options) {
      checkOptions("recover", options, {
        ...MOVING,
        phrase: "string",
        keeper: "string?",
        onProgress: "function?",
      });
      const { phrase, name, bringTeams, oldPhrase, force = false, signal } = options;
      const given = options.keeper ?? account().keeper;
      const keeper = typeof given === "function" ? await given() : given;
      const wanted = { phrase, keeper, name, force };
      const recover = async () => {
        if (!bringTeams) return await request("recoverAccount", wanted, signal);
        await saveEdits(options);
        const moved = await operate("recoverAccount", { ...wanted, bringTeams, oldPhrase }, signal);
        return moved.account!.warnings;
      };
      const watched = { device: await device(), onProgress: options.onProgress };
      return await withCalls(watched.device, () => withProgress(watched, recover));
    },
    async newPhrase(options = {}) {
      checkOptions("newPhrase", options, { force: "boolean?" });
      await saveEdits(options);
      return (await operate("renewAccount", { force: options.force }, options.signal)).warnings;
    },
    async removeDevice(removed, options = {}) {
      checkOptions("removeDevice", options, {
        ...FORCED,
        keep: "array?",
        keepAdmitted: "boolean?",
        dryRun: "boolean?",
      });
      const { since = 0, keep = [], keepAdmitted, dryRun, phrase, force = false, signal } = options;
      const sinceMs = Math.floor(Number(since));
      if (!(sinceMs >= 0)) throw invalid("since must be a Date, or milliseconds since 1970");
      const removal = { device: keyOf(removed), keep: keep.map(keyOf), keepAdmitted, sinceMs, phrase, force };
      // An older tab would ignore `keepAdmitted` in the named call, but it refuses this one.
      if (dryRun || keepAdmitted) {
        const { warnings, teams, failures } = await operate(
          "removeFromAccount",
          { ...removal, dryRun: true },
          signal,
        );
        if (dryRun)
          return [...warnings, ...teams.flatMap((team) => lossesIn(team.removal!, force)), ...failures];
      }
      return await request("removeFromAccount", removal, signal);
    },
    async leave(team, options = {}) {
      checkOptions("leave", options, PARTING);
      const { phrase, withoutPhrase, force = false, signal } = options;
      return await request(
        "leaveTeam",
        { store: typeof team === "string" ? team : team.id, phrase, withoutPhrase, force },
        signal,
      );
    },
    async save(options = {}) {
      checkOptions("save", options, { ...FORCED, token: "string?" });
      const { phrase, token, force = false, signal } = options;
      return await request("saveAccount", { phrase, token, force }, signal);
    },
    async export(options = {}) {
      checkOptions("export", options, { force: "boolean?" });
      await saveEdits(options);
      return await (
        await import("./export-account.ts")
      ).exportAccount(await device(), { ...options, types: place.schema.types });
    },
    signOut,
    async delete(options = {}) {
      checkOptions("delete", options, PARTING);
      const { phrase, withoutPhrase, force = false, signal } = options;
      await saveEdits({ force: true });
      return await withCalls(await device(), async (calls) => {
        const problems = await calls.request(
          "deleteAccount",
          { phrase, withoutPhrase, force },
          { signal, isWrite: true },
        );
        // A team that was never in the account stays on the device.
        if ((await calls.request("list", undefined)).length === 0) await signOut();
        return problems;
      });
    },
  };
  return self;
}

async function openPrivate(tables: AppSchema["tables"], options: TeamOptions): Promise<Team | undefined> {
  const schemas = Object.keys(tables).map((name) => new TableSchema(name, tables));
  return await withCalls(options.device, async (calls, share) => {
    const [store, tablesStore] = ((await calls.request("openAccount", rowsService.type)) ?? []).map(
      (info) => new Handle(share.another(rowsService), info, rowsService),
    );
    if (options.keeperToken !== undefined) store?.renewKeepersWith(options.keeperToken);
    return (
      store &&
      tablesStore &&
      (await teamOver(
        { store, tablesStore },
        { ...options, schemas, presence: undefined, addStores: undefined, previews: undefined },
      ))
    );
  });
}

function keyOf(device: { readonly key: string } | string): string {
  return text("the device", typeof device === "string" ? device : device.key);
}

function text(what: string, given: string): string {
  checkText(what, given);
  return given;
}
