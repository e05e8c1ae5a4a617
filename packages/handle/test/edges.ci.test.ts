/** One story has every operation. Each edge tells it, and all must find the same facts. */
/* oxlint-disable no-explicit-any -- The story calls each edge by name. */
import { OPERATIONS } from "@lattice/api/internal";
import { kvstore } from "@lattice/kvstore";
import { idText, LatticeError, say, toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../test/harness/nodes/steps.ts";
import { NodeService, StoreService } from "@lattice/proto";
import { LocalDevice } from "../src/host/index.ts";
import { problemOf, type Problem } from "../src/index.ts";
import { RECENT_WARNING_MS } from "../src/limits.ts";

const METHODS = [...NodeService.methods, ...StoreService.methods];
const methodOf = (name: string) => METHODS.find(({ localName }) => localName === name)!;

function appOn(mesh: Mesh, who: string) {
  const running = { node: mesh.device(who).node, close: async () => undefined };
  return new LocalDevice({ start: async () => running, erase: () => undefined });
}

const TEAM = { type: kvstore.type, child: "data", windowMs: 30 * 86_400_000 };

/** The named call of a handle for an operation, and its argument. */
const NAMED: Record<string, (request: any) => [string, unknown]> = {
  ...Object.fromEntries(
    "setRole handOver keepWrites leaveAsPerson invite addDevice addKeeper removeKeeper newPhrase showPhrase linkDevice joinAccount recoverAccount removeFromAccount deleteAccount saveAccount"
      .split(" ")
      .map((name) => [name, (request: object) => [name, request]]),
  ),
  revoke: (request) => ["remove", request],
  revokeDevice: (request) => ["removeDevice", request],
  leave: (request) => ["leave", request],
  link: ({ store }) => ["link", store],
  listInvites: (request) => ["invites", request],
  uninvite: ({ store, invite }) => ["uninvite", { store, id: invite }],
  listKeepers: (request) => ["keepers", request],
  replacePhrase: (request) => ["setPhrase", request],
  renamePerson: ({ name }) => ["renameAccount", name],
  confirmPhrase: ({ phrase }) => ["confirmPhrase", phrase],
  awaitLink: ({ link }) => ["awaitLink", link],
  createTeam: (request) => ["createAccountTeam", { ...TEAM, ...request }],
  leaveTeam: ({ team, phrase }) => ["leaveTeam", { store: team, phrase }],
  destroyTeam: ({ team }) => ["destroyTeam", team],
};

type Edge = (mesh: Mesh, who: string, name: string, request: any) => Promise<(string | Problem)[]>;

const warningsIn = (reply: any): any[] => [
  ...(reply.warnings ?? []),
  ...(reply.teams ?? []).flatMap((team: any) => team.removal?.warnings ?? []),
];

const command: Edge = async (mesh, who, name, request) => {
  const { node, store } = mesh.device(who).client as any;
  // Only the call of a handle takes a store for a phrase.
  const given = name === "replacePhrase" ? { ...request, store: undefined } : request;
  return warningsIn(await (node[name] ?? store[name])(given));
};

const operations: Edge = async (mesh, who, name, { store, ...request }) => {
  const handle = appOn(mesh, who).handleOn({ id: store, name: "", type: "", parent: undefined }, kvstore);
  return warningsIn(await (handle.operations as any)[name](request));
};

/** A call that returns no warnings adds them to the status. */
const named: Edge = async (mesh, who, name, request) => {
  if (NAMED[name] === undefined || request.bringTeams === true)
    return await operations(mesh, who, name, request);
  const { calls } = appOn(mesh, who).share(kvstore);
  const reply: any = await calls.request(...(NAMED[name](request) as [never, never]));
  if (!("store" in request) || name.startsWith("leave")) return Array.isArray(reply) ? reply : [];
  const { problems = [] } = await calls.request("status", request.store);
  const lasting = mesh
    .device(who)
    .node.warnings()
    .map((each) => say(each));
  return problems.filter(({ text }) => !lasting.some((line) => line.endsWith(text)));
};

async function story(edge: Edge) {
  await using mesh = new Mesh();
  const keeper = mesh.keeper();
  const second = mesh.keeper("second");
  for (const each of [keeper, second]) each.start();
  const names = ["ann", "phone", "tablet", "ben", "cara", "dan", "desk"];
  for (const name of names) {
    await (await mesh.node(name)).setName(name);
    // Like pages, they reach each other only through a keeper.
    mesh.cut(mesh.device(name), ...names.map((other) => mesh.device(other)));
  }
  const ann = mesh.device("ann").client;
  const store = "flat";
  const facts: Record<string, { error?: string; lines: string[]; members: string[] }> = {};
  const codes: Record<string, string> = {};
  /** If it fails without the keeper, the story goes on after a second attempt with it. */
  async function step(who: string, label: string, request: object = {}) {
    const name = label.split(" ")[0]!;
    await keeper.stop().then(() => mesh.pass(100));
    const outcome = await edge(mesh, who, name, request).catch((error) => LatticeError.from(error));
    const isError = outcome instanceof LatticeError;
    const problems = isError ? [problemOf(outcome)] : outcome;
    const { node } = mesh.device(who);
    const root = node.entries().find((entry) => node.storeName(entry) === store)?.store;
    facts[label] = {
      ...(isError && { error: outcome.code }),
      lines: problems.map((each) => (typeof each === "string" ? each : each.text)),
      members: (root?.system.members() ?? []).map((each) => `${each.name} ${each.role}`),
    };
    const all = [...new Set(problems.map((each) => (each as Problem).code))].join(" ");
    if (all !== "") codes[label] = isError ? `throws ${all}` : all;
    keeper.start();
    for (const each of names) mesh.device(each).node.redial();
    await mesh.pass(3_000);
    // The status of the next step must have lost these warnings.
    if (root?.isOpen === true) await node.holdings.refresh(root);
    if (/^(revoke|handOver)/.test(name)) mesh.skip(RECENT_WARNING_MS);
    if (isError && outcome.code === "unavailable") await edge(mesh, who, name, request);
  }
  const join = async (who: string, role = "writer") =>
    allOf(mesh.device(who).client.node.join({ token: (await ann.store.invite({ store, role })).token }));

  await step("ann", "createTeam", { name: store, token: keeper.token() });
  await step("ann", "showPhrase");
  const { phrase } = await ann.node.showPhrase({});
  await step("ann", "confirmPhrase", { phrase });
  await step("ann", "renamePerson", { name: "Ann" });
  for (const name of ["saveAccount", "getAccount", "linkDevice"]) await step("ann", name);
  const { token: link } = await ann.node.linkDevice({});
  await step("phone", "joinAccount", { link });
  await step("ann", "awaitLink", { link });
  await step("tablet", "recoverAccount", { phrase, keeper: keeper.address() });
  await step("ann", "removeFromAccount", { device: "tablet", phrase });
  await step("ann", "revokeDevice", { store, device: "phone" });
  for (const name of ["invite", "addDevice", "listInvites", "link", "listKeepers", "setPush"])
    await step("ann", name, { store });
  await step("ann", "uninvite", { store, invite: toHex((await ann.store.invite({ store })).invite) });
  for (const name of ["ben", "cara", "dan"]) await join(name);
  // A newcomer names itself after its admission, and the next step may stop the keeper.
  await mesh.pass(3_000);
  await step("ben", "newPhrase");
  await step("ben", "createPerson", { ...(await ann.node.newPhrase({})), name: "ben" });
  await step("ben", "replacePhrase", { store, ...(await ann.node.newPhrase({})) });
  // Only a team with tables has notices.
  await step("ann", "notify", { store, to: ["ben"], title: "hello" });
  await step("ann", "setCirclePerson", { store, name: "board", person: "ben", isIn: true });
  await step("ann", "listCircles", { store });
  await step("ann", "unlockCircles", { store, phrase });
  await step("ann", "setRole", { store, member: "ben", role: "admin" });
  for (const name of ["revoke", "keepWrites", "readmit"]) await step("ann", name, { store, member: "cara" });
  await step("cara", "leave", { store });
  await step("dan", "leaveAsPerson", { store });
  await step("ann", "addKeeper", { store, token: second.token() });
  await step("ann", "removeKeeper by a digit", { store, keeper: toHex(second.self)[0] });
  await step("ann", "removeKeeper", { store, keeper: toHex(second.self).slice(0, 4) });
  await step("ann", "handOver", { store, member: "ben", phrase });
  await ann.node.createTeam({ name: "club", keeper: keeper.token() });
  await step("ann", "copyTeam", { store: "club", name: "club 2", token: keeper.token() });
  await step("ann", "destroyTeam", { team: "club" });
  await step("ann", "leaveTeam", { team: store, phrase });
  // An app drops its copy of a team that it has left.
  facts["leaveTeam"]!.members = [];
  await mesh.device("desk").client.node.createTeam({ name: "choir", keeper: keeper.token() });
  await step("desk", "renewAccount");
  const move = { phrase, keeper: keeper.address() };
  await step("desk", "recoverAccount from another", move);
  await step("desk", "recoverAccount with teams", { ...move, bringTeams: true });
  expect((await mesh.device("desk").client.node.getAccount({})).devices.map(({ name }) => name)).toContain(
    "ann",
  );
  await step("ann", "deleteAccount", { phrase });
  return { facts, codes };
}

const allWith = (names: string, codes: string) =>
  Object.fromEntries(names.split(" ").map((name) => [name, codes]));
const CODES = {
  notify: "throws failed-precondition",
  renewAccount: "phrase-unsaved",
  "recoverAccount from another": "throws account-exists",
  "removeKeeper by a digit": "throws not-found",
  createPerson: "phrase-added-late keeper-unreachable",
  handOver: "other keeper-unreachable",
  leaveTeam: "leaving",
  ...allWith("revoke revokeDevice removeFromAccount", "members-offline keeper-unreachable"),
  ...allWith(
    "setRole readmit keepWrites uninvite replacePhrase addKeeper removeKeeper destroyTeam setCirclePerson unlockCircles",
    "keeper-unreachable",
  ),
  ...allWith("invite addDevice linkDevice createTeam deleteAccount", "throws keeper-unreachable"),
  copyTeam: "throws copy-incomplete",
  joinAccount: "throws nobody-reachable",
  recoverAccount: "throws keeper-unreachable",
  "recoverAccount with teams": "throws keeper-unreachable",
};

it("the command and apps find the same facts while the keeper is down", async () => {
  const ofCommand = await story(command);
  const ofApps = await story(named);
  expect(Object.keys(ofApps.facts)).toEqual(expect.arrayContaining(Object.keys(OPERATIONS)));
  expect(ofApps.codes).toEqual(CODES);
  // An edge may choose whether an invite that nobody else knows of is an error or a warning.
  for (const name of ["invite", "addDevice", "linkDevice"]) {
    expect(ofCommand.facts[name]!.lines).toEqual([expect.stringContaining("has not confirmed the invite")]);
    ofCommand.facts[name] = ofApps.facts[name]!;
  }
  expect(ofCommand.facts).toEqual(ofApps.facts);
}, 300_000);

it.each(Object.entries(OPERATIONS))("%s agrees with its message", (name, { kind, defaults, optional }) => {
  const { I, idempotency } = methodOf(name);
  expect(defaults).toEqual({ ...I.create() });
  expect(Object.keys(optional ?? {})).toEqual(
    I.fields.filter(({ opt }) => opt).map(({ localName }) => localName),
  );
  expect(kind === "read").toBe(idempotency === "NO_SIDE_EFFECTS");
});

it("promises the keeper only for an invite that it has, and its advice lets the newcomer in", async () => {
  await using mesh = new Mesh();
  const keeper = mesh.keeper();
  const ann = mesh.device("ann");
  const ben = mesh.device("ben");
  keeper.start();
  await Promise.all([ann.start(), ben.start()]);
  await ann.client.node.createTeam({ name: "flat", keeper: keeper.token() });
  expect((await ann.client.store.invite({ store: "flat" })).throughKeeper).toBe(true);
  const { dataId } = await ann.client.store.resolve({ store: "flat" });
  await expect(ann.client.node.destroyTeam({ team: idText(dataId!) })).rejects.toThrow("has no team");
  await keeper.stop();
  const { throughKeeper, token } = await ann.client.store.invite({ store: "flat" });
  expect(throughKeeper).toBeUndefined();
  keeper.start();
  await ann.client.store.sync({ store: "flat" });
  await ann.stop();
  expect((await allOf(ben.client.node.joinTeam({ token }))).at(-1)!.store!.name).toBe("flat");
});

it("streams a team's circles as plain JSON, now and after each change", async () => {
  await using mesh = new Mesh();
  await (await mesh.node("ann")).setName("ann");
  await mesh.device("ann").client.store.create({ name: "flat", encrypt: true });
  const store = appOn(mesh, "ann").handleOn({ id: "flat", name: "", type: "", parent: undefined }, kvstore);
  const lists = store.watchCircles();
  expect((await lists.next()).value).toEqual([]);
  const person = toHex(mesh.device("ann").self);
  for (const isIn of [true, false]) {
    await store.operations.setCirclePerson({ name: "board", person, isIn });
    expect((await lists.next()).value).toEqual([
      {
        id: expect.any(String),
        name: "board",
        people: [{ person, isPresent: isIn }],
        isInside: isIn,
        lacksKeys: false,
      },
    ]);
  }
  await lists.return();
});

it("gives apps plain JSON, and refuses what it does not know", async () => {
  await using mesh = new Mesh();
  await mesh.node("ann");
  const store = await appOn(mesh, "ann").create("flat", { type: kvstore });
  const { invite, expiresMs } = await store.operations.invite({ expiresInMs: 1_000 });
  expect(await store.invites()).toMatchObject([{ id: invite, expiresMs }]);
  for (const [name, request, text] of [
    ["revok", {}, 'there is no operation "revok"'],
    ["revoke", { dryrun: true }, 'revoke has no field "dryrun"'],
    ["revoke", { dryRun: "yes" }, "revoke: dryRun must be a boolean, not a string"],
    ["revoke", { sinceMs: new Date() }, "revoke: sinceMs must be a whole number, not a Date"],
    ["revoke", { sinceMs: -1 }, "revoke: sinceMs must be a whole number, not -1"],
    ["revoke", { phrase: ["a"] }, "revoke: phrase must be a string"],
    ["revokeDevice", { keep: [1] }, "revokeDevice: keep must be strings"],
    ["listInvites", { cursor: "xyz" }, "listInvites: cursor must be hex"],
    ["revoke", "ben", "revoke: the request must be an object"],
  ] as const)
    await expect((store.operations as any)[name](request)).rejects.toThrow(text);
});
