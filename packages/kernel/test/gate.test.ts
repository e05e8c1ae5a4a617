import { adviceIn, reasonOf, toHex, utf8, type Signer } from "@lattice/model";
import { Role, type SystemState } from "@lattice/systemstore";
import { signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { World } from "../../../test/harness/stores/world.ts";
import { Roster } from "../src/core/roster.ts";
import { Gate, type Action } from "../src/gate/gate.ts";
import type { Block } from "../src/index.ts";
import { RootRoles } from "../src/internal.ts";

const world = new World();
const { owner } = world;
const [ann, ben, cat] = ["ann", "ben", "cat"].map(signerNamed) as [Signer, Signer, Signer];

const ARCHIVED = { kind: "archived", cause: "archived", by: ann.publicKey, byName: "ann" } as const;
const RETURNING = { kind: "returning", waitsFor: "holders", holders: ["ann", "ben"] } as const;

async function open(signer = owner) {
  const store = await world.store({ signer });
  const put = () => store.methods.put({ key: utf8("k"), value: utf8("v") });
  const get = () => store.methods.get({ key: utf8("k") });
  const rename = () => store.submitSystem({ oneofKind: "setName", setName: { name: "new" } });
  return { store, put, get, rename };
}

describe("a gate", () => {
  const actions: Action[] = ["use", "read", "stale-read", "write", "system-write", "automatic-write"];

  it.each<[Block, string, string?]>([
    [ARCHIVED, "use read stale-read", "failed-precondition"],
    [{ kind: "needs-update", type: "t", needed: 2, supported: 1 }, "read", "unsupported-schema"],
    [{ kind: "rebuilding", projectedCount: 1, intentionCount: 2 }, "read stale-read", "unavailable"],
    [RETURNING, "write system-write automatic-write", "unavailable"],
    [{ kind: "not-writer", cause: "reader" }, "write system-write automatic-write", "permission-denied"],
    [{ kind: "leaving" }, "write", "permission-denied"],
    [{ kind: "shut-out", why: "ann has removed this node" }, "write", "permission-denied"],
    [{ kind: "missing-own-writes", cause: "backup" }, "write system-write automatic-write", "unavailable"],
    [{ kind: "restored" }, "automatic-write", "unavailable"],
    [{ kind: "disk-full", system: undefined }, ""],
  ])("with $kind stops only its own actions, until it is lifted", (block, stopped, code) => {
    const gate = new Gate();
    gate.set(block.kind, () => block);
    const refused = actions.filter((action) => gate.check(action) === block);
    expect([refused.join(" "), gate.blocks()]).toEqual([stopped, [block]]);
    for (const action of refused)
      expect(() => gate.assert(action)).toThrow(expect.objectContaining({ code }));
    gate.set(block.kind, undefined);
    expect(actions.flatMap((action) => gate.check(action) ?? [])).toEqual([]);
  });

  it("puts the block and its advice into the error of a refused call", async () => {
    const { store, get } = await open();
    store.gate.set("archived", () => ARCHIVED);
    const error: unknown = await get().catch((cause: unknown) => cause);
    expect(error).toMatchObject({ details: { block: "archived", by: toHex(ann.publicKey), byName: "ann" } });
    expect(adviceIn(reasonOf(error)).map(({ kind }) => kind)).toEqual(["unarchive"]);
  });

  it("lets a node that leaves write system ops and fences, but no data", async () => {
    const { store, put, rename } = await open();
    store.gate.set("leaving", () => ({ kind: "leaving" }));
    await expect(put()).rejects.toMatchObject({ details: { block: "leaving" } });
    await rename();
    await store.raise({ level: 1 });
    expect([store.system.name(), store.system.levelNow()]).toEqual(["new", 1]);
  });

  it("tells a returning node to wait, although it has no role yet", async () => {
    const { store, put } = await open(ann);
    await expect(put()).rejects.toMatchObject({ details: { block: "not-writer", cause: "not-admitted" } });
    store.gate.set("returning", () => RETURNING);
    await expect(put()).rejects.toMatchObject({ code: "unavailable", details: { block: "returning" } });
  });

  it("shows in the status of its store", async () => {
    const { store, put } = await open();
    await put();
    expect(store.status()).toMatchObject({ intentionCount: 2, ownCount: 1, projectedCount: 2, blocks: [] });
    store.ownChain.claim("rebuild", 5);
    expect(store.status().blocks).toEqual([{ kind: "missing-own-writes", cause: "rebuild" }]);
  });
});

describe("a closed store", () => {
  it("still has its counts of waiting calls and of rejected intentions", async () => {
    const { store } = await open();
    await store.ingest([{ body: utf8("no intention"), signature: undefined }]);
    await store.close();
    expect([store.waitingCount, [...store.rejectedByReason.values()]]).toEqual([0, [1]]);
  });
});

describe("a roster", () => {
  const root = world.replica();
  const admitAnn = world.admit(ann, Role.ADMIN);
  const admitBen = world.admit(ben, Role.ADMIN, admitAnn.intention);
  const admitCat = world.admit(cat, Role.READER, admitBen.intention);
  root.ingest([admitAnn, admitBen, admitCat]);
  const rightsOf = (roster: Roster, { publicKey }: Signer): string =>
    (["read", "write", "admin", "own"] as const).filter((right) => roster.can(publicKey, right)).join(" ");

  it("gives each role its rights, from its grant on", () => {
    const { roster } = root;
    const rights = [owner, ann, cat, signerNamed("stranger")].map((member) => rightsOf(roster, member));
    expect(rights).toEqual(["read write admin own", "read write admin", "read", ""]);
    const at = admitBen.intention.id;
    expect([ann, cat].map(({ publicKey }) => roster.can(publicKey, "read", at))).toEqual([true, false]);
  });

  it("ranks equal roles by age, and lets only admins grant, up to their own role", () => {
    const { roster } = root;
    expect(roster.outranks(ann.publicKey, ben.publicKey)).toBe(true);
    expect(roster.outranks(ben.publicKey, ann.publicKey)).toBe(false);
    expect([Role.ADMIN, Role.OWNER].map((role) => roster.canGrant(ann.publicKey, role))).toEqual([
      true,
      false,
    ]);
    expect(roster.canGrant(cat.publicKey, Role.READER)).toBe(false);
    expect([owner, ann].map(({ publicKey }) => roster.isLastOwner(publicKey))).toEqual([true, false]);
  });

  it("tells a raise from a lowering, and which grants carry a role", () => {
    const roster = new Roster(ann.publicKey, root.system, undefined);
    const roles = [Role.WRITER, Role.ADMIN, Role.OWNER];
    expect(roles.map((role) => roster.changeTo(ben.publicKey, role))).toEqual(["lower", "none", "raise"]);
    expect(roles.map((role) => roster.capped(role))).toEqual([Role.WRITER, Role.ADMIN, Role.ADMIN]);
    expect(roster.grantsOf(ben.publicKey)).toMatchObject([{ role: Role.ADMIN }]);
    expect(roster.lastRoleOf(cat.publicKey)).toBe(Role.READER);
  });

  it("of a child store answers from the root while that is open", () => {
    let table: SystemState | undefined = root.system;
    for (const roles of [root.system, new RootRoles(() => table)]) {
      const child = new Roster(ann.publicKey, world.replica().system, roles);
      expect([rightsOf(child, ann), child.members().length]).toEqual(["read write admin", 4]);
    }
    table = undefined;
    expect(rightsOf(new Roster(ann.publicKey, root.system, new RootRoles(() => table)), owner)).toBe("");
  });
});
