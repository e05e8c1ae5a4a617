/** The API of a node, as the command calls it. Warnings are read before they become the command's words. */
import { downloadFile, inProcessClient, methodsOfStore, nodeHandlers, uploadFile } from "@lattice/api";
import { importExport } from "@lattice/api/backup";
import type { AccountStatus, Problem, Role } from "@lattice/app";
import { problemIn } from "@lattice/handle";
import { concatBytes, idText, LatticeError, reason, toHex, utf8, type Reason } from "@lattice/model";
import type { Node } from "@lattice/node";
import { rows, RowsClient } from "@lattice/rows";
import { authorsId } from "@lattice/rows/client";
import { throughColumns } from "../../workloads/rows/through-columns.ts";
import { allOf, streamOf } from "../../life/step.ts";
import { commandCircles } from "./command-circles.ts";
import type { Edge } from "./edge.ts";

const STORED = { notes: "notes", costs: "costs@author", prices: "prices@admins" } as const;

interface Warned {
  readonly warnings?: readonly Reason[];
  readonly account?: Warned;
  readonly failures?: readonly Reason[];
  readonly teams?: readonly { readonly removal?: Warned }[];
}

export function commandEdge(node: Node): Edge {
  const handlers = nodeHandlers(node, { dataDirectory: "", version: "", pid: 0 });
  const client = inProcessClient(handlers);
  const call = async (name: string, request: object): Promise<Problem[]> => {
    const { service, methods } = name in handlers.node.methods ? handlers.node : handlers.store;
    const message: unknown = service.methods.find(({ localName }) => localName === name)!.I.create(request);
    const run = Reflect.get(methods, name) as (given: unknown, context: object) => Promise<Warned>;
    const reply = await run(message, { signal: new AbortController().signal });
    // The command fails if a team still has the device.
    if (name === "removeFromAccount" && reply.failures?.[0])
      throw new LatticeError("unavailable", reason`some teams still have the device: ${reply.failures[0]}`);
    return problemsIn(reply);
  };
  const rowsOf = (team: string) => methodsOfStore(client, { store: team, service: RowsClient });
  return {
    ofCommand: {
      createPerson: (phrase) => call("createPerson", { phrase, force: true }),
      exportTeam: async (store) =>
        concatBytes(...(await allOf(client.store.export({ store }))).map(({ data }) => data)),
      // These are the steps of `store import --phrase` on a node without an account.
      async importTeam(file, phrase) {
        const { store } = await importExport(client, streamOf([file]), { onlyRoot: true });
        const { link: token } = await client.store.link({ store: idText(store.id) });
        await allOf(client.node.join({ token, phrase }));
        await importExport(client, streamOf([file]));
      },
    },
    circles: commandCircles(node, {
      call,
      rowsOf,
      listCircles: async (store) => (await client.store.listCircles({ store })).circles,
    }),
    create: async (name, keeper) =>
      idText((await client.node.createTeam({ name, keeper, type: rows.type })).id),
    copy: async (store, { name, token }) =>
      idText((await client.node.copyTeam({ store, name, ...(token && { token }) })).id),
    join: async (token, choices) =>
      problemsIn((await allOf(client.node.joinTeam({ token, ...choices }))).at(-1)!),
    invite: async (store, wanted) => (await client.store.invite({ store, ...wanted })).token,
    link: async (store) => (await client.store.link({ store })).link,
    async uninvite(store) {
      const all: Problem[] = [];
      for (const { invite, state, forDevice } of (await client.store.listInvites({ store })).invites)
        if (state === "open" && forDevice !== true)
          all.push(...(await call("uninvite", { store, invite: toHex(invite) })));
      return all;
    },
    setRole: (store, change) => call("setRole", { store, ...change }),
    remove: (store, change) => call("revoke", { store, ...change }),
    handOver: (store, change) => call("handOver", { store, ...change }),
    readmit: (store, member) => call("readmit", { store, member }),
    keepWrites: (store, member) => call("keepWrites", { store, member }),
    prune: (team, { from, force = false }) => client.store.prune({ store: team, from, force }),
    leave: (team, choices) => call("leaveTeam", { team, ...choices }),
    leaveStore: (store, { asPerson, ...choices }) =>
      call(asPerson ? "leaveAsPerson" : "leave", { store, ...choices }),
    destroy: (team) => call("destroyTeam", { team }),
    addDevice: async (store) => (await client.store.addDevice({ store })).token,
    revokeDevice: (store, change) => call("revokeDevice", { store, ...change }),
    setPhrase: (_, change) => call("replacePhrase", change),
    addKeeper: (store, token) => call("addKeeper", { store, token }),
    keepers: async (store) =>
      (await client.store.listKeepers({ store })).keepers.map(({ peer }) => toHex(peer)),
    removeKeeper: (store, change) => call("removeKeeper", { store, ...change }),
    rename: (_, name) => call("renamePerson", { name }),
    async savePhrase() {
      const { phrase } = await client.node.showPhrase({});
      await client.node.confirmPhrase({ phrase });
      return phrase;
    },
    showPhrase: async () => (await client.node.showPhrase({})).phrase || undefined,
    confirmPhrase: (phrase) => call("confirmPhrase", { phrase }),
    saveAccount: ({ token: keeper, ...choices }) => call("saveAccount", { keeper, ...choices }),
    linkDevice: async () => (await client.node.linkDevice({})).token,
    awaitLink: (link) => call("awaitLink", { link }),
    joinAccount: (link, choices) => call("joinAccount", { link, ...choices }),
    newPhrase: (choices) => call("renewAccount", choices),
    recover: (wanted) => call("recoverAccount", wanted),
    removeDevice: (change) => call("removeFromAccount", { ...change, sinceMs: BigInt(change.sinceMs) }),
    deleteAccount: (choices) => call("deleteAccount", choices),
    notify: (store, { to, title }) => call("notify", { store, to: [to], title }),
    askForPush: async (store) => (await client.store.setPush({ store, dryRun: true })).state,
    async insert(store, { table, text, hasFile }) {
      const { person } = (await client.store.listPeers({ store })).peers.find(({ self }) => self)!;
      const id = table === "costs" ? authorsId(toHex(person!.id), text) : text;
      const scan = hasFile && (await uploadFile(client, { store, content: [utf8(text)] }));
      const files = scan ? [{ ...scan, field: "scan" }] : [];
      await rowsOf(store).insert({
        table: STORED[table],
        id,
        fields: JSON.stringify({ text }),
        files,
        new: true,
      });
      // This gives the node columns to save. A failure of it does not undo the write.
      await Promise.allSettled([rowsOf(store).list({ table: STORED[table], ...throughColumns(id) })]);
      return id;
    },
    edit: (team, { table, id, text }) =>
      rowsOf(team).update({ table: STORED[table], id, fields: JSON.stringify({ text }) }),
    async read(team, { table, id, hasFile }) {
      if (!(await rowsOf(team).tables({})).tables.some(({ name }) => name === STORED[table]))
        return undefined;
      const [row] = (await rowsOf(team).list({ table: STORED[table], ...throughColumns(id) })).rows;
      if (row === undefined || !hasFile) return row && (JSON.parse(row.fields) as { text: string }).text;
      const parts = await allOf(downloadFile(client, { store: team, file: row.files[0]! }));
      return new TextDecoder().decode(concatBytes(...parts));
    },
    async isKept(store) {
      const { keepers } = await client.store.listKeepers({ store });
      if (keepers.length > 0) return keepers.some(({ verdict }) => verdict === "complete");
      const { teams } = await client.node.getAccount({ refresh: true });
      return teams.some(({ id, copies }) => idText(id) === store && copies.length > 0);
    },
    async show(store) {
      const found = (await client.store.list({})).stores.find(({ id }) => idText(id) === store);
      if (found?.status !== "") return undefined;
      const { peers } = await client.store.listPeers({ store });
      const people = peers.map(({ person, role, peer }) => ({
        name: person?.name ?? "",
        role: role as Role,
        key: toHex(peer),
      }));
      return peers.some(({ self }) => self) ? { name: found.name, people } : undefined;
    },
    problems: async (team) =>
      problemsIn({
        warnings: node
          .familyOf(node.open(team))
          .open.flatMap(({ store }) => node.warningsOf(node.entryOf(store))),
      }),
    async account() {
      const { state, saved: isSaved } = await client.node.getAccount({});
      return { state: state as AccountStatus["state"], isSaved, problems: await call("getAccount", {}) };
    },
    close: async () => undefined,
  };
}

function problemsIn({ warnings = [], failures = [], teams = [], account }: Warned): Problem[] {
  const own = [...failures, ...warnings, ...(account?.warnings ?? [])].map((said) => problemIn(said));
  return [...own, ...teams.flatMap(({ removal = {} }) => problemsIn(removal))];
}
