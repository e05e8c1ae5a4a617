/** Signing out, leaving and deleting an account: a refusal changes nothing, and a success is real. */
import { strFromU8, unzipSync } from "fflate";
import { describe, expect, it, vi } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import type { Settings } from "../../../../../test/harness/nodes/device.ts";
import {
  forgeFormerLink,
  forgeFormerPhrase,
  omitFormerLinks,
  spyOnJoins,
} from "../../../../../test/harness/nodes/former-links.ts";
import { beforeHandOver } from "../../../../../test/harness/nodes/mishaps.ts";
import { codesOf, refusalOf, scene } from "./account-scene.ts";

type World = ReturnType<typeof scene>;

/** Ann owns the team, and Ben has joined it. Like pages, they meet only through the keeper. */
async function annAndBen(world: World, role: "reader" | "writer" = "writer") {
  const ann = await world.start("ann");
  const ben = await world.start("ben");
  world.mesh.cut(world.mesh.device("ann"), world.mesh.device("ben"));
  const hers = await ann.found("flat");
  const his = await ben.join(await hers.invite({ role }));
  const phrase = await ben.savePhrase();
  await world.mesh.until(async () => (await ben.status()).saved);
  return { ann, ben, hers, his, phrase };
}

describe("a sign-out", () => {
  it("delivers its step down although the keeper has answered one question too late", async () => {
    await using world = scene();
    const { mesh } = world;
    const { ann, ben } = await annAndBen(world);
    beforeHandOver("flat", async () => {
      // The syncs that the departure starts with are over by then, so only the question is late.
      await mesh.pass(1_000);
      mesh.network.delay("keeper", "ben", 3_500);
      mesh.clock.after(500, () => mesh.network.delay("keeper", "ben", 50));
    });
    mesh.network.delay("ben", "keeper", 50);
    await ben.account.signOut();
    mesh.cut(mesh.device("ben"), world.keeper);
    await mesh.until(() => expect(ann.people("flat")).toEqual(["ann"]));
  });

  it("ends before a sign-in that begins meanwhile", async () => {
    await using world = scene();
    const { ben, phrase } = await annAndBen(world);
    let signingIn: Promise<unknown> | undefined;
    beforeHandOver("flat", async () => {
      signingIn ??= ben.recover({ phrase });
    });
    await ben.account.signOut();
    expect(signingIn).toBeDefined();
    await signingIn;
    expect((await ben.status()).state).toBe("active");
  });

  it("takes no write after its checks, and erases although the keeper has stopped by then", async () => {
    await using world = scene();
    const { ben, his } = await annAndBen(world);
    const account = await ben.node.account();
    const stepDown = account.stepDown.bind(account);
    let lateWrite: unknown;
    his.onError(() => undefined);
    vi.spyOn(account, "stepDown").mockImplementation(async () => {
      lateWrite = await failureOf(his.tables.costs.insert({ amount: 1 }));
      await world.keeper.stop();
      await stepDown();
    });
    await ben.account.signOut();
    expect([lateWrite, ben.node.entries()]).toMatchObject([{ code: "permission-denied" }, []]);
  });

  it("does not undo a destruction that nobody has heard of", async () => {
    await using world = scene();
    const { ann, hers, his } = await annAndBen(world);
    await world.keeper.stop();
    expect(codesOf(await hers.destroy())).toEqual(["keeper-unreachable"]);
    const account = await ann.node.account();
    vi.spyOn(account, "assertMaySignOut").mockResolvedValue();
    expect(await refusalOf(ann.account.signOut())).toBe("leaving: retry,force");
    world.keeper.start();
    await ann.account.signOut();
    await world.mesh.until(() => expect(his.tables.costs.list()).rejects.toThrow("destroyed"), 120_000);
  });

  it("keeps the unsent private rows of a removed device that has restarted offline", async () => {
    await using world = scene();
    const { mesh, keeper } = world;
    const { ann, ben, phrase } = await annAndBen(world);
    const phone = await world.start("phone");
    await phone.recover({ phrase });
    const { tables } = (await phone.account.open())!;
    await mesh.pass(5_000);
    // The copy of a team would stop the sign-out too.
    await phone.node.forget(phone.node.resolve("flat"), { force: true });
    mesh.cut(phone.node, keeper, ann.node, ben.node);
    await tables.notes.insert({ text: "Dear diary" });
    await ben.account.removeDevice("phone", { phrase, force: true });
    mesh.heal(phone.node, keeper);
    await mesh.until(async () => (await phone.status()).state === "ended", 120_000);
    await mesh.device("phone").stop();
    await keeper.stop();
    const { account } = await world.start("phone");
    expect(await refusalOf(account.signOut())).toBe("only-here: recover-account,force");
    expect(await refusalOf(account.delete({ phrase }))).toBe("only-here: recover-account,force");
  });

  it("erases both accounts of an unfinished move by force", async () => {
    await using world = scene();
    const { phrase } = await annAndBen(world);
    const desk = await world.start("desk");
    await desk.found("club");
    const account = await desk.node.account();
    const recover = account.recover.bind(account);
    vi.spyOn(account, "recover").mockImplementation((request) =>
      recover(request).then(() => Promise.reject(new Error("no power"))),
    );
    await failureOf(desk.recover({ phrase, bringTeams: true }));
    expect(await refusalOf(desk.account.signOut())).toBe("move-unfinished: save-account,force");
    expect((await desk.status()).backupGaps.join()).toContain("has not finished its move");
    await desk.account.signOut({ force: true });
    await world.mesh.device("desk").stop();
    const { node } = await world.start("desk");
    expect([node.entries(), node.hasAccount, (await node.account()).unsavedPhrase]).toEqual([
      [],
      false,
      undefined,
    ]);
  });
});

it("lets a reader delete their account while no writer is online", async () => {
  await using world = scene();
  const { ben, phrase } = await annAndBen(world, "reader");
  await world.mesh.device("ann").stop();
  expect(await ben.account.delete({ phrase })).toEqual([]);
  await world.mesh.device("ben").stop();
  const ann = await world.start("ann");
  await world.mesh.until(() => expect(ann.people("flat")).toEqual(["ann"]));
});

it("takes all keys out at a deletion, although one member claims to have removed the person", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { ann, ben, hers, phrase } = await annAndBen(world);
  const cara = await world.start("cara");
  await cara.join(await hers.invite());
  await mesh.pass(5_000);
  // Nobody else gets Ann's revocation, so for them her refusal is a lie.
  mesh.cut(cara.node, ann.node, ben.node);
  mesh.cut(ann.node, keeper);
  await hers.remove("ben", { force: true });
  mesh.heal(ann.node, ben.node);
  await mesh.until(() => ben.node.departures.stateOf(ben.node.open("flat"))?.isDisputed === true, 120_000);

  expect(await ben.account.delete({ phrase })).toEqual([]);
  await mesh.device("ben").stop();
  await mesh.pass(5_000);
  expect(cara.people("flat")).toEqual(["ann", "cara"]);
  expect(cara.node.open("flat").system.recoveryKeys()).toHaveLength(2);
});

describe("leaving a team", () => {
  it("first saves what the user has typed", async () => {
    await using world = scene();
    const { ben, hers, his, phrase } = await annAndBen(world);
    const cost = (await his.tables.costs.get(await his.tables.costs.insert({ amount: 1 })))!;
    for (const amount of [2, 3]) void cost.$set({ amount });
    await ben.account.leave("flat", { phrase });
    await world.mesh.until(async () => expect(await hers.tables.costs.list()).toMatchObject([{ amount: 3 }]));
  });

  it("says that the phrase is out if the other owner has left in between", async () => {
    await using world = scene();
    const { ann, ben, hers, his, phrase } = await annAndBen(world);
    await hers.setRole("ben", "owner");
    await his.synced();
    const { departures } = ben.node;
    const leave = departures.leave.bind(departures);
    vi.spyOn(departures, "leave").mockImplementation(async (root, options) => {
      await hers.leave({ phrase: await ann.savePhrase() });
      await his.synced();
      await leave(root, options);
    });
    const failure = await failureOf(his.leave({ phrase }));
    expect(failure).toMatchObject({
      message: expect.stringContaining("your other keys are out"),
      details: { outcome: "written" },
    });
    expect(await refusalOf(Promise.reject(failure))).toMatch(/^only-owner/);
  });
});

it("names a root of another type in the export, with an account or without one", async () => {
  await using world = scene();
  const { node, account, found } = await world.start("ann");
  const leftOut = async (): Promise<unknown> => {
    const files = unzipSync(new Uint8Array(await (await account.export()).arrayBuffer()));
    return JSON.parse(strFromU8(files["account.json"]!)).leftOut;
  };
  await node.createStore({ name: "settings", type: "core:kvstore", parent: undefined });
  expect(await leftOut()).toEqual(['the store "settings" of type core:kvstore']);
  await found("flat");
  expect(await leftOut()).toEqual(['the store "settings" of type core:kvstore']);
});

describe("a removed person on a new device", () => {
  async function recovered(world: World) {
    const { ben, hers, phrase } = await annAndBen(world);
    await (await ben.account.open())!.tables.notes.insert({ text: "Dear diary" });
    await world.mesh.until(async () => (await ben.status()).saved);
    await world.mesh.device("ben").stop();
    await hers.remove("ben", { force: true });
    await (await world.start("tablet")).recover({ phrase });
    await world.mesh.device("tablet").stop();
    return { tablet: await world.start("tablet"), phrase };
  }

  it("is told why, and exports the rest", async () => {
    await using world = scene();
    const { tablet } = await recovered(world);
    expect(codesOf((await tablet.account.status.ready()).problems)).toContain("not-in-team");
    const files = unzipSync(new Uint8Array(await (await tablet.account.export()).arrayBuffer()));
    expect(strFromU8(files["private/notes.jsonl"]!)).toContain("Dear diary");
    expect(JSON.parse(strFromU8(files["account.json"]!))).toMatchObject({ leftOut: ['the team "flat"'] });
  });

  it("deletes the account", async () => {
    await using world = scene();
    const { tablet, phrase } = await recovered(world);
    expect([await tablet.account.delete({ phrase }), tablet.node.entries()]).toEqual([[], []]);
  });
});

it("destroys no team for an owner that the keeper knows to be an admin now", async () => {
  await using world = scene();
  const { hers, his } = await annAndBen(world);
  await hers.setRole("ben", "owner");
  await his.synced();
  world.mesh.cut(world.mesh.device("ben"), world.keeper);
  await hers.setRole("ben", "admin");
  world.mesh.heal(world.mesh.device("ben"), world.keeper);
  await expect(his.destroy()).rejects.toThrow("cannot destroy");
});

describe("a deletion", () => {
  it("leaves no team if another one refuses", async () => {
    await using world = scene();
    const { ann, ben, phrase } = await annAndBen(world);
    const phone = await world.start("phone");
    await ben.join(await (await ann.found("club")).invite());
    await phone.recover({ phrase });
    const account = await ben.node.account();
    const [, last] = account.teams();
    last!.gate.set("missing-own-writes", () => ({ kind: "missing-own-writes", cause: "backup" }));
    await failureOf(ben.account.delete({ phrase }));
    await world.mesh.pass(5_000);
    expect([ann.people("flat"), ann.people("club")]).toEqual([
      ["ann", "ben,phone"],
      ["ann", "ben,phone"],
    ]);
  });

  it("keeps what another device writes after the checks", async () => {
    await using world = scene();
    const { mesh, keeper } = world;
    const { ann, ben, phrase } = await annAndBen(world);
    await ben.join(await (await ann.found("club")).invite());
    const phone = await world.start("phone");
    await phone.recover({ phrase });
    await mesh.pass(5_000);
    mesh.cut(phone.node, keeper, ann.node);
    const store = (await ben.node.account()).teams().at(-1)!.system.name();
    const last = (await phone.resume({ store }))!;
    const { departures } = ben.node;
    const leave = departures.leave.bind(departures);
    vi.spyOn(departures, "leave").mockImplementationOnce(async (root, options) => {
      await leave(root, options);
      mesh.cut(phone.node, ben.node);
      await last.tables.costs.insert({ amount: 1 });
      await mesh.pass(60_000);
      mesh.heal(phone.node, ben.node);
    });
    await ben.account.delete({ phrase });
    const { costs } = (await ann.resume({ store }))!.tables;
    await mesh.until(async () => expect(await costs.list()).toMatchObject([{ amount: 1 }]));
  });

  it("destroys an account that was only archived", async () => {
    await using world = scene();
    const { ann, ben, phrase } = await annAndBen(world);
    await ben.node.lifecycle.setStatus(ben.node.resolve("my-account"), "archived");
    expect((await ben.status()).warnings.join()).toContain("the account was archived");
    expect(await ben.account.delete({ phrase })).toEqual([]);
    await world.mesh.until(() => expect(ann.people("flat")).toEqual(["ann"]));
  });

  /** Whether the phrase still opens an account. */
  async function opensAccount(world: World, phrase: string): Promise<boolean> {
    const finder = await world.start("finder");
    // The refusal does not matter, because the status shows what the phrase has opened.
    await finder.recover({ phrase }).catch(() => undefined);
    return (await finder.status()).state === "active";
  }

  it("destroys the former account on a recovered device", async () => {
    await using world = scene();
    const { ben, phrase: oldPhrase } = await annAndBen(world);
    await (await ben.account.open())!.tables.notes.insert({ text: "Dear diary" });
    await ben.account.newPhrase();
    const phrase = await ben.savePhrase();
    await world.mesh.device("ben").stop();
    const device = await world.start("tablet");
    await device.recover({ phrase });
    // The lost phrase outranks the new one in the team.
    expect(codesOf(await device.account.delete({ phrase }))).toEqual(["keys-remain"]);
    expect([device.node.entries(), await opensAccount(world, oldPhrase)]).toEqual([[], false]);
  });

  it("destroys the former account after a move that has noted no link", async () => {
    await using world = scene();
    const { phrase } = await annAndBen(world);
    const desk = await world.start("desk");
    await desk.found("club");
    const oldPhrase = await desk.savePhrase();
    {
      using _ = omitFormerLinks();
      await desk.recover({ phrase, oldPhrase, bringTeams: true });
    }
    expect(await desk.account.delete({ phrase })).toEqual([]);
    expect(await opensAccount(world, oldPhrase)).toBe(false);
  });

  it("is not misled by a thief's links that its removal has left valid", async () => {
    await using world = scene();
    const { ben, phrase: oldPhrase } = await annAndBen(world);
    await ben.account.newPhrase();
    const phrase = await ben.savePhrase();
    const phone = await world.start("phone");
    await phone.recover({ phrase });
    await world.mesh.pass(10_000);
    for (let count = 0; count < 5; count++) await forgeFormerLink(phone.node.open("my-account"), []);
    await world.mesh.pass(5_000);
    await ben.account.removeDevice("phone", { phrase });
    expect(codesOf(await ben.account.delete({ phrase }))).toEqual(["keys-remain"]);
    expect(await opensAccount(world, oldPhrase)).toBe(false);
  });

  it("makes few attempts for a thief's many former phrases, and says that it has left some out", async () => {
    await using world = scene();
    const { ben, phrase: oldPhrase } = await annAndBen(world);
    await ben.account.newPhrase();
    const phrase = await ben.savePhrase();
    for (let count = 0; count < 14; count++)
      await forgeFormerPhrase(
        ben.node.open("my-account"),
        await ben.node.people.newPhrase(),
        world.mesh.random,
      );
    using joins = spyOnJoins();
    expect(codesOf(await ben.account.delete({ phrase }))).toContain("account-not-deleted");
    expect(joins.mock.calls.length).toBeLessThan(150);
    expect(await opensAccount(world, oldPhrase)).toBe(false);
  });

  it("does not follow a thief's link to a team", async () => {
    await using world = scene();
    const ann = await world.start("ann");
    const flat = await ann.found("flat");
    const ben = await world.start("ben");
    const his = await ben.join(await flat.invite());
    await flat.setRole("ben", "owner");
    await ann.savePhrase();
    {
      using _ = omitFormerLinks();
      await ann.account.newPhrase();
    }
    const phrase = await ann.savePhrase();
    await forgeFormerLink(ann.node.open("my-account"), await flat.link());
    await ann.account.delete({ phrase });
    await his.synced();
    expect([await ben.teamNames(), ben.people("flat")]).toEqual([["flat: member"], ["ben"]]);
  });

  it.each([
    { hasSecondDevice: false, warnings: [] },
    { hasSecondDevice: true, warnings: ["account-not-deleted"] },
  ])("warns of a former account without a keeper if a device has it: %o", async (wanted) => {
    await using world = scene();
    const { phrase } = await annAndBen(world);
    const desk = await world.start("desk");
    await desk.account.save();
    const oldPhrase = await desk.savePhrase();
    if (wanted.hasSecondDevice) {
      // Like a page, the phone has no address.
      const wrap: Settings["wrap"] = ({ transport }) =>
        void Object.assign(transport, { addresses: () => [] });
      await (await world.start("phone", { wrap })).joinAccount(await desk.account.link());
      await world.mesh.device("phone").stop();
    }
    await desk.recover({ phrase, oldPhrase, bringTeams: true });
    await world.mesh.device("desk").stop();
    const tablet = await world.start("tablet");
    await tablet.recover({ phrase });
    expect(codesOf(await tablet.account.delete({ phrase }))).toEqual(wanted.warnings);
  });

  it("reports a former account that is two lost phrases away", async () => {
    await using world = scene();
    const { ben } = await annAndBen(world);
    const phrases: string[] = [];
    for (let count = 0; count < 2; count++) {
      await ben.account.newPhrase();
      phrases.push(await ben.savePhrase());
    }
    await world.mesh.device("ben").stop();
    const tablet = await world.start("tablet");
    await tablet.recover({ phrase: phrases[1]! });
    expect(codesOf(await tablet.account.delete({ phrase: phrases[1]! }))).toContain("account-not-deleted");
    // The account in between has the present phrase.
    expect(await opensAccount(world, phrases[0]!)).toBe(false);
  });
});
