/** The operations on the account of this node's person, and on its teams. The account tells its keepers by itself. */
import { canHaveWindow } from "@lattice/kernel/internal";
import { coded, codeIn, LatticeError, reason, reasonOf, storeIdOf, type Reason } from "@lattice/model";
import { TeamCopier, type Account, type Entry, type NodeCore, type TeamFailure } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { roleName } from "@lattice/systemstore";
import { assertOnline, deliverInvite } from "../members/deliver-invite.ts";
import { toRoleReply } from "../members/role-reply.ts";
import { toStore } from "../stores/store-message.ts";
import { findTeam, removalOf } from "../teams/find-team.ts";
import type { Caller, Operations } from "./operation.ts";

const LEAVING = {
  kind: "write",
  defaults: { team: "", force: false },
  optional: { phrase: "", withoutPhrase: false },
} as const;
const MOVING = { name: "", bringTeams: false, oldPhrase: "" };
const OF_LINK = {
  kind: "write",
  defaults: { link: "" },
  optional: { ...MOVING, phrase: "", force: false },
} as const;

export const account: Operations<"account"> = {
  createTeam: {
    kind: "write",
    defaults: { name: "", type: "", keeper: "" },
    optional: { windowMs: 0n, token: "", phrase: "" },
    async run(node, { keeper: address, token, windowMs, ...team }, caller) {
      if (team.name.trim() === "") throw new LatticeError("invalid-argument", "a team needs a name");
      const keeper = address || token ? { address, token, signal: caller.signal } : undefined;
      const wanted = { ...team, keeper, windowMs: windowMs === undefined ? undefined : Number(windowMs) };
      const entry = await (
        await namedAccount(node, caller)
      ).createTeam({ ...wanted, mayShareName: caller.mayShareNames });
      const warnings = [...node.nameClashes.of(entry), ...wholeHistoryNotes(entry)];
      return { ...toStore(node, entry), warnings };
    },
  },
  copyTeam: {
    kind: "write",
    defaults: { store: "", name: "", acceptIncomplete: false, withoutAccount: false },
    optional: { token: "", keeper: "", phrase: "", relations: "" },
    async run(node, { store, keeper: address, token, ...choices }, caller) {
      const { signal, isPage, mayShareNames: mayShareName } = caller;
      if (choices.name.trim() === "") throw new LatticeError("invalid-argument", "a team needs a name");
      // Nobody could join a page's team without a keeper.
      const keeper = isPage || (address ?? token) !== undefined ? { address, token, signal } : undefined;
      const root = node.rootOf(node.open(store));
      if (!choices.withoutAccount) await namedAccount(node, caller);
      if (root.system.memberKeys().length + node.keepersOf(root).length > 1)
        await node.whenOnline(root, signal);
      const copy = await node.service(TeamCopier).copy(root, { ...choices, keeper, mayShareName, signal });
      return { ...toStore(node, copy), warnings: [...copy.warnings] };
    },
  },
  leaveTeam: {
    ...LEAVING,
    run: async (node, { team, ...choices }, { signal }) => ({
      warnings: await (await node.account()).leaveTeam(await findTeam(node, team), { ...choices, signal }),
    }),
  },
  destroyTeam: {
    ...LEAVING,
    run: async (node, { team }, { signal }) => ({
      warnings: await (await node.account()).destroyTeam(await findTeam(node, team), signal),
    }),
  },
  getAccount: {
    kind: "read",
    defaults: { refresh: false },
    run: async (node, { refresh }) =>
      node.hasAccount
        ? await toAccount(await node.account(), refresh)
        : {
            state: "none",
            name: "",
            phraseSaved: false,
            saved: false,
            teams: [],
            unlistedTeams: refresh
              ? (await (await node.account()).status({ isFresh: true })).unlistedTeams.map(toTeam)
              : [],
            devices: [],
            ...withCodes([]),
            keepers: [],
            backupGaps: [],
          },
  },
  showPhrase: {
    kind: "write",
    defaults: {},
    async run(node, _, caller) {
      const own = await namedAccount(node, caller);
      await own.ensure();
      return { phrase: own.unsavedPhrase ?? "" };
    },
  },
  confirmPhrase: {
    kind: "write",
    defaults: { phrase: "" },
    async run(node, { phrase }) {
      const own = await node.account();
      await own.confirmPhrase(phrase);
      return await toAccount(own);
    },
  },
  saveAccount: {
    kind: "write",
    defaults: { force: false, keeper: "" },
    optional: { phrase: "" },
    async run(node, { keeper: address, ...choices }, caller) {
      const own = await namedAccount(node, caller);
      const keeper = address === "" ? undefined : { address, signal: caller.signal };
      return await withNotes(own, await own.save({ ...choices, keeper }));
    },
  },
  renewAccount: {
    kind: "write",
    defaults: { force: false },
    optional: { oldPhrase: "" },
    async run(node, { force, oldPhrase }, caller) {
      const own = await namedAccount(node, caller);
      return await withNotes(own, await own.renew({ force, oldPhrase, signal: caller.signal }));
    },
  },
  linkDevice: {
    kind: "write",
    defaults: {},
    async run(node, _, caller) {
      const own = await namedAccount(node, caller);
      const made = await own.link((root) =>
        assertOnline(node, root, caller).then(() => node.people.addDevice(root)),
      );
      return await deliverInvite(node, { store: own.open(), made }, caller);
    },
  },
  awaitLink: {
    ...OF_LINK,
    async run(node, { link }, { signal }) {
      const own = await node.account();
      const { name, isDone: done } = await own.linked(link, signal);
      return { name, done, account: await toAccount(own) };
    },
  },
  joinAccount: {
    ...OF_LINK,
    async run(node, { link, name, bringTeams, phrase, ...choices }, caller) {
      const own = await namedAccount(node, caller);
      const { signal } = caller;
      const join = (): Promise<{ isDone: boolean }> => own.join(link, { name, signal });
      const { result, warnings } = bringTeams
        ? await own.move({ ...choices, phrase: own.phraseOfLink(link, phrase), signal }, join)
        : await own.giveWay({ link, signal }, join);
      return { name: node.name, done: result.isDone, account: await withNotes(own, warnings) };
    },
  },
  recoverAccount: {
    kind: "write",
    defaults: { phrase: "", keeper: "", force: false },
    optional: MOVING,
    async run(node, { keeper, bringTeams, oldPhrase, ...choices }, caller) {
      const own = await namedAccount(node, caller);
      const request = { ...choices, keeper: keeper || undefined, signal: caller.signal };
      const { result: missing, warnings } = bringTeams
        ? await own.move({ ...request, oldPhrase }, () => own.recover(request))
        : await own.giveWay({ phrase: request.phrase, signal: caller.signal }, () => own.recover(request));
      const failures = missing.map((each) => coded("team-missing", { team: each.team }, failureText(each)));
      return { account: await withNotes(own, warnings), failures };
    },
  },
  removeFromAccount: {
    kind: "write",
    defaults: { device: "", dryRun: false, sinceMs: 0n, force: false, keep: [] },
    optional: { phrase: "", keepAdmitted: false, evictAdmitted: false, withoutPhrase: false },
    async run(node, request, { signal }) {
      const own = await node.account();
      const wanted = await removalOf(node, request);
      const { devices, teams, failures, warnings } = await own.removeDevice({ ...wanted, signal });
      const codes = failures.map(({ error }) => codeIn(reasonOf(error))?.code);
      const outrankedCount = codes.filter((code) => code === "outranked").length;
      return {
        devices: [...devices],
        teams: teams.map(({ team, root, device, names, outcome }) => ({
          team,
          removal: { ...toRoleReply(root, device, outcome), name: names[0]!, devices: [...names] },
        })),
        failures: failures.map(failureText),
        ...(failures[0] && { errorCode: failures[0].error.code }),
        ...(outrankedCount > 0 && { outrankedCount }),
        needsPhrase: codes.includes("phrase-needed"),
        warnings: [...warnings],
      };
    },
  },
  deleteAccount: {
    ...LEAVING,
    run: async (node, choices, { signal }) => ({
      warnings: await (await node.account()).delete({ ...choices, signal }),
    }),
  },
};

/** Users remove a device by its name, so one that gets an account needs one. */
export async function namedAccount(node: NodeCore, { hostName = "" }: Caller): Promise<Account> {
  if (node.name === "" && hostName !== "") await node.setName(hostName.slice(0, 64));
  return await node.account();
}

function wholeHistoryNotes({ store }: Entry): Reason[] {
  if (store === undefined || canHaveWindow(store.type)) return [];
  return [`the team keeps its whole history, because ${store.type.type} cannot have a window`];
}

function failureText({ team, error }: TeamFailure): Reason {
  return reason`${team}: ${reasonOf(error)}`;
}

async function withNotes(own: Account, notes: readonly Reason[]): Promise<WithReasons<daemon.Account>> {
  const reply = await toAccount(own);
  return { ...reply, ...withCodes([...notes, ...reply.warnings]) };
}

/** A warning leaves the node as a text, so its code travels beside it. */
function withCodes(warnings: readonly Reason[]): { warnings: Reason[]; warningCodes: string[] } {
  return { warnings: [...warnings], warningCodes: warnings.map((each) => codeIn(each)?.code ?? "") };
}

async function toAccount(own: Account, isFresh = false): Promise<WithReasons<daemon.Account>> {
  const status = await own.status({ isFresh });
  const { state, name, isPhraseSaved, isSaved, gaps, teams, devices, keepers, warnings } = status;
  // A backup needs no keeper, and also has the stores that the account does not list.
  const unopened = gaps.filter(({ kind }) => kind === "uncovered" || kind === "blocked");
  const lostPhrase = gaps.find((gap) => codeIn(gap.reason)?.code === "phrase-lost");
  // The private rows of an unfinished move are still in the old account, which a restore skips.
  const move = gaps.find((gap) => codeIn(gap.reason)?.code === "move-unfinished");
  const backupGaps = [lostPhrase, move, ...unopened].filter((gap) => gap !== undefined);
  return {
    state,
    name,
    phraseSaved: isPhraseSaved,
    ...(lostPhrase && { phraseLost: true }),
    saved: isSaved,
    ...(gaps[0] && { whyUnsaved: gaps[0].reason }),
    ...(gaps.some(({ kind }) => kind !== "unkept") && { needsMoreThanKeeper: true }),
    ...(status.isImplicit && { implicit: true }),
    teams: teams.map(toTeam),
    unlistedTeams: status.unlistedTeams.map(toTeam),
    devices: devices.map(({ key: peer, name: device, isSelf: self, hasEverything }) => ({
      peer,
      name: device,
      self,
      ...(hasEverything && { hasEverything }),
    })),
    keepers: [...keepers],
    backupGaps: [...backupGaps.map((gap) => gap.reason), ...status.lockedExports],
    ...withCodes(warnings),
  };
}

type TeamStatus = Awaited<ReturnType<Account["status"]>>["teams"][number];

function toTeam({
  genesisHash,
  role,
  isSaved,
  isRoleUnconfirmed,
  isPlain,
  isStranded,
  ...team
}: TeamStatus): daemon.AccountTeam {
  return {
    ...team,
    ...(isRoleUnconfirmed && { roleUnconfirmed: true }),
    ...(isPlain && { plain: true }),
    ...(isStranded && { stranded: true }),
    id: storeIdOf(genesisHash),
    role: roleName(role),
    saved: isSaved,
    copies: [...team.copies],
    memberCopies: [...team.memberCopies],
  };
}
