/** An app like the starter, in a page. It makes only the public calls of `@lattice/app`. */
import { inflateRawSync } from "node:zlib";
import {
  defineApp,
  file,
  LatticeError,
  problemOf,
  table,
  type Problem,
  type Table,
  type Team,
} from "@lattice/app";
import { LocalDevice } from "@lattice/handle/host";
import type { Node } from "@lattice/node";
import { z } from "zod";
import { appCircles, CIRCLE_TABLES } from "./app-circles.ts";
import { changesOf, withUnread } from "./app-news.ts";
import type { Edge } from "./edge.ts";

const FIELDS = { text: z.string(), scan: file() };
const TABLES = {
  notes: table(FIELDS),
  costs: table(FIELDS, { write: "author" }),
  prices: table(FIELDS, { write: "admins" }),
};

const PRIVATE_TABLES = { drafts: table({ text: z.string() }) };

const ZIP_ENTRY = "PK\u0003\u0004";
const ZIP_NAME_LENGTH_AT = 26;
const ZIP_HEADER_BYTES = 30;

type OpenTeam = Team<{ tables: typeof TABLES; circleTables: typeof CIRCLE_TABLES }>;

export interface AppOptions {
  readonly hasAccounts: boolean;
  readonly hasCircles: boolean;
  readonly isPage: boolean;
  readonly isOffline: () => boolean;
  readonly keeperAddress: () => Promise<string>;
  /** Asks the app's server. */
  readonly keeperToken: () => Promise<string>;
  /** Wraps `app.account`, to see which of its members are used. */
  readonly watchAccount?: (<Members extends object>(account: Members) => Members) | undefined;
}

export function appEdge(node: Node, options: AppOptions): Edge {
  const { hasAccounts, hasCircles, isPage, isOffline, keeperAddress, keeperToken } = options;
  let isClosed = false;
  const running = { node, isPage, isOffline, isForPages: () => isPage, close: async () => undefined };
  // A live value starts its device again, but a closed tab runs nothing.
  const start = (): Promise<typeof running> => new Promise((resolve) => isClosed || resolve(running));
  const device = new LocalDevice({ start, erase: () => undefined });
  const accounts = { account: { tables: PRIVATE_TABLES, keeper: keeperAddress } };
  const optional = { ...(hasAccounts && accounts), ...(hasCircles && { circleTables: CIRCLE_TABLES }) };
  const app = defineApp({ tables: TABLES, keeperToken, ...optional }).on({ device });
  const account = options.watchAccount?.(app.account) ?? app.account;
  const teams = new Map<string, OpenTeam>();
  /** The teams that the app has failed to open because they were deleted. */
  const deletedIds = new Set<string>();
  const shut = async (id: string): Promise<void> => {
    await teams.get(id)?.close();
    teams.delete(id);
  };
  const keep = async (team: OpenTeam): Promise<OpenTeam> => {
    await shut(team.id);
    teams.set(team.id, team);
    return team;
  };
  const find = async (id: string): Promise<OpenTeam | undefined> => {
    if (teams.has(id) && !(await isUsable(teams.get(id)!))) await shut(id);
    if (teams.has(id)) return teams.get(id);
    const team = await app.resume({ store: id }).catch((error: unknown) => {
      if (problemOf(error).code === "team-deleted") return void deletedIds.add(id);
      // An app cannot show a team that is still on its way to this device.
      if (LatticeError.from(error).details["cause"] === "arriving") return undefined;
      throw error;
    });
    return team && (await keep(team));
  };
  const open = async (id: string): Promise<OpenTeam> =>
    (await find(id)) ?? Promise.reject(new LatticeError("not-found", "the app does not show the team"));
  const problems = async (id: string): Promise<readonly Problem[]> => {
    const { warnings, problems: coded = [] } = await (await open(id)).store.status();
    return warnings.map(
      (text) => coded.find((each) => each.text === text) ?? { code: "other", data: {}, text, advice: [] },
    );
  };
  const change = (id: string, call: (team: OpenTeam) => Promise<unknown>): Promise<readonly Problem[]> =>
    open(id)
      .then(call)
      .then(() => problems(id));
  const withDrafts = async <T>(
    use: (drafts: Table<typeof PRIVATE_TABLES.drafts.fields>) => Promise<T>,
  ): Promise<T> => {
    const own = (await account.open())!;
    try {
      return await use(own.tables["drafts"] as never);
    } finally {
      await own.close();
    }
  };
  return {
    ofApp: {
      addPasskey: ({ phrase }) => account.addPasskey({ phrase, name: "passkey" }),
      leaveFromAccount: account.leave,
      renameAccount: account.rename,
      phraseFromPasskey: () => account.phraseFromPasskey(),
      exportAccount: async ({ force }) => unzippedText(await account.export({ force })),
      writePrivate: (text) => withDrafts((drafts) => drafts.insert({ id: text, text })),
      hasPrivate: (text) => withDrafts(async (drafts) => (await drafts.get(text)) !== undefined),
      withUnread: async (id, name, use) => await withUnread((await open(id)).tables[name], use),
      changes: async (id, name, since) => await changesOf((await open(id)).tables[name], since),
      ids: async (id, name) => (await (await open(id)).tables[name].list()).map((row) => row.id),
      flush: async (id) => await (await open(id)).flush(),
    },
    circles: appCircles(open),
    create: async (name, token) =>
      (await keep(await (token ? app.create({ name, token }) : app.create(name)))).id,
    copy: async (id, { name, token }) =>
      (await keep(await (await open(id)).copy(token ? { name, token } : { name }))).id,
    join: async (invite, { phrase }) => (await keep(await app.join(invite, { phrase }))).store.joinProblems,
    invite: async (id, wanted) => await (await open(id)).invite(wanted),
    link: async (id) => await (await open(id)).link(),
    uninvite: (id) =>
      change(id, async (team) => {
        for (const each of await team.invites())
          if (each.state === "open" && !each.isForDevice) await team.uninvite(each);
      }),
    setRole: (id, { member, role, phrase }) => change(id, (team) => team.setRole(member, role, { phrase })),
    remove: (id, { member, phrase, force = false }) =>
      change(id, (team) => team.remove(member, { phrase, force })),
    handOver: (id, { member, phrase }) => change(id, (team) => team.handOver(member, { phrase })),
    readmit: async (id, member) => await (await open(id)).readmit(member),
    keepWrites: async (id, member) => await (await open(id)).keepWrites(member),
    prune: async (id, { from, force }) => await (await open(id)).tablesStore.prune({ from, force }),
    leave: async (id, choices) => await ((await find(id))?.leave(choices) ?? account.leave(id, choices)),
    leaveStore: async (id, { asPerson: person, phrase, force }) =>
      await (await open(id)).store.leave({ person, phrase, force }),
    // An attempt that was interrupted may have deleted the team already.
    destroy: async (id) => (!(await find(id)) && deletedIds.has(id) ? [] : await (await open(id)).destroy()),
    addDevice: async (id) => await (await open(id)).addDevice(),
    revokeDevice: async (id, { device: lost, ...choices }) =>
      await (await open(id)).removeDevice(lost, choices),
    setPhrase: async (id, { phrase, oldPhrase }) => await (await open(id)).setPhrase(phrase, { oldPhrase }),
    addKeeper: async (id, token) => await (await open(id)).store.addKeeper({ token }),
    keepers: async (id) => (await (await open(id)).store.keepers()).map(({ key }) => key),
    removeKeeper: (id, { keeper, force }) => change(id, ({ store }) => store.removeKeeper(keeper, { force })),
    rename: async (id, name) => await (await open(id)).rename(name),
    async savePhrase() {
      const phrase = (await account.showPhrase())!;
      await account.confirmPhrase(phrase);
      return phrase;
    },
    showPhrase: account.showPhrase,
    confirmPhrase: account.confirmPhrase,
    saveAccount: ({ token, phrase, force }) => account.save({ phrase, force, token: token || undefined }),
    linkDevice: () => account.link(),
    awaitLink: (link) => account.linked(link),
    joinAccount: async (link, choices) => (await app.joinAccount(link, choices)).problems ?? [],
    newPhrase: ({ force }) => account.newPhrase({ force }),
    recover: app.recover,
    removeDevice: ({ device: lost, sinceMs: since, ...choices }) =>
      account.removeDevice(lost, { since, ...choices }),
    deleteAccount: account.delete,
    signOut: async (id, { phrase, force = false }) =>
      await (hasAccounts ? account : await open(id)).signOut({ phrase, force }),
    notify: async (id, { to, title }) => await (await open(id)).notify([to], { title }),
    askForPush: async (id) => (await (await open(id)).store.operations.setPush({ dryRun: true })).state,
    async insert(id, { table: name, text, hasFile }) {
      const { tables, upload } = await open(id);
      const scan = hasFile ? await upload(new Blob([text])) : undefined;
      const inserted = await tables[name].insert({ id: tables[name].ownId(text), text, scan });
      // This gives the node columns to save. A failure of it does not undo the write.
      await Promise.allSettled([tables[name].list({ orderBy: "text" })]);
      return inserted;
    },
    edit: async (id, row) => await (await open(id)).tables[row.table].update(row.id, { text: row.text }),
    async read(id, row) {
      // `get` would bypass the columns, which may come from the disk.
      const all = await (await open(id)).tables[row.table].list({ orderBy: "text" });
      const found = all.find((each) => each.id === row.id);
      return row.hasFile ? await (await found?.scan?.blob())?.text() : found?.text;
    },
    isKept: async (id) => (await (await open(id)).store.keepers()).some((each) => each.hasEverything),
    async show(id) {
      const team = await find(id);
      if (team === undefined || (await team.store.status()).membership !== "member") return undefined;
      const people = (await team.store.people()).map(({ name, role, devices }) => ({
        name,
        role,
        key: devices[0]!.key,
      }));
      return { name: team.name, people };
    },
    problems,
    account: async () =>
      hasAccounts ? await account.status.ready() : { state: "none", isSaved: false, problems: [] },
    async close() {
      for (const id of teams.keys()) await shut(id);
      isClosed = true;
      await device.stop();
    },
  };
}

/** The text of all entries. Each begins with a header that has the length of its name, and is deflated. */
async function unzippedText(zip: Blob): Promise<string> {
  const bytes = Buffer.from(await zip.arrayBuffer());
  let text = "";
  for (let at = bytes.indexOf(ZIP_ENTRY); at >= 0; at = bytes.indexOf(ZIP_ENTRY, at + 1))
    text += inflateRawSync(
      bytes.subarray(at + ZIP_HEADER_BYTES + bytes.readUInt16LE(at + ZIP_NAME_LENGTH_AT)),
    ).toString();
  return text;
}

/** An app opens a team again if it has ended meanwhile. */
function isUsable({ store }: OpenTeam): Promise<boolean> {
  return store.status().then(
    ({ membership }) => membership === "member",
    () => false,
  );
}
