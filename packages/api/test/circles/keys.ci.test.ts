/** How the keys of circles reach new devices and phrases, and that no device gives up the last copy of one. */
import { toHex } from "@lattice/model";
import { describe, expect, it, vi } from "vitest";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { allOf } from "../../../../test/harness/nodes/steps.ts";
import { BOARD, circlesOn, Club, listOf, opCountOn, opens, store, type Value } from "./club.ts";

/** Ann has written to Ben. */
async function chat(options?: Parameters<Club["admit"]>[1]) {
  const club = await Club.create();
  const ben = await club.admit("ben", options);
  const hello = await club.say(club.ann, listOf(club.ann, ben));
  return { club, ben, hello };
}

/** Ben's phone has got into the team while no device with the chat's key was online. */
async function phoneWithoutKey() {
  const club = await Club.create();
  const ben = await club.admit("ben");
  const address = listOf(club.ann, ben);
  await club.ann.stop();
  await ben.stop();
  await club.ann.start();
  const hello = await club.say(club.ann, address);
  await club.ann.stop();
  await ben.start();
  const stalled = await stall(ben);
  const phone = await club.link(ben, "phone");
  expect(await opens(phone, hello)).toBe(false);
  return { club, ben, phone, hello, stalled, phrase: club.phrases.get(ben)! };
}

/** Keeps a device from passing keys on, as if its delay had not ended. */
async function stall(device: Device) {
  return vi.spyOn(await circlesOn(device), "passKeysOn").mockResolvedValue(0);
}

async function opensAfterRestart(device: Device, value: Value): Promise<boolean> {
  await device.stop();
  await device.start();
  return await opens(device, value);
}

async function isSaved({ node }: Device): Promise<boolean> {
  return (await (await node.account()).status({ isFresh: true })).isSaved;
}

describe("passing keys on", () => {
  it("gives a reader's new device the past with one key", async () => {
    const { club, ben, hello } = await chat({ role: "reader" });
    await club.ann.stop();
    const phone = await club.link(ben, "phone");
    expect(await opens(phone, hello)).toBe(true);
    await club.ann.start();
    await club.settle();
    expect((await circlesOn(club.ann)).get(hello.address).view.offers).toHaveLength(2);
  });

  it("happens after a start, even offline", async () => {
    const { club, ben } = await phoneWithoutKey();
    await club.keeper.stop();
    const before = opCountOn(ben);
    await ben.stop();
    await ben.start();
    await club.settle();
    expect(opCountOn(ben)).toBe(before + 1);
  });

  it("comes before a device deletes its copy, which it refuses while a key is due", async () => {
    const { club, ben, phone, hello, stalled } = await phoneWithoutKey();
    const forget = () => ben.node.forget(ben.node.resolve(store), { force: false });
    expect(await forget()).toEqual([{ path: store, kind: "writes" }]);
    await club.settle();
    stalled.mockRestore();
    expect(await forget()).toEqual([]);
    await club.mesh.until(async () => expect(await opens(phone, hello)).toBe(true));
  });

  it("comes before a signed export, which warns while a key is due", async () => {
    const { club, ben, stalled } = await phoneWithoutKey();
    const warningsOfExport = async () =>
      (await allOf(ben.client.store.export({ store }))).flatMap(({ warnings }) => warnings);
    expect(await warningsOfExport()).toEqual([expect.stringContaining("may not open all circles")]);
    await club.settle();
    stalled.mockRestore();
    expect(await warningsOfExport()).toEqual([]);
    expect((await circlesOn(ben)).withDueKey()).toEqual([]);
  });

  it("comes before a device leaves", async () => {
    const { club, ben, phone, hello, stalled } = await phoneWithoutKey();
    stalled.mockRestore();
    await ben.client.store.leave({ store });
    await ben.stop();
    await club.mesh.until(async () => expect(await opens(phone, hello)).toBe(true));
  });

  it("includes what only the phrase has, before a whole person leaves", async () => {
    const { club, ben, phone, phrase } = await phoneWithoutKey();
    await Promise.all([phone.stop(), club.ann.start()]);
    await club.choose(club.ann, "+ben");
    const agenda = await club.say(ben, BOARD);
    await ben.stop();
    const cara = await club.admit("cara");
    await club.choose(club.ann, "+cara");
    await club.stopAll();

    await phone.start();
    await stall(phone);
    const tablet = await club.link(phone, "tablet");
    await phone.stop();
    expect(await opens(tablet, agenda)).toBe(false);
    await tablet.client.store.leaveAsPerson({ store, phrase, force: true });
    await cara.start();
    await club.mesh.until(async () => expect(await opens(cara, agenda)).toBe(true));
  });

  it("comes before a sign-out, which is refused while a key is due", async () => {
    const { club, ben, phone, hello, stalled } = await phoneWithoutKey();
    const account = await ben.node.account();
    const { signal } = new AbortController();
    await expect(account.signOut(signal)).rejects.toThrow("the phrase may not bring everything back");
    stalled.mockRestore();
    await account.signOut(signal);
    await ben.stop();
    await club.mesh.until(async () => expect(await opens(phone, hello)).toBe(true));
  });

  it("holds many keys back while a keeper refuses writes", async () => {
    const club = await Club.create();
    await club.admit("ben");
    const names = Array.from({ length: 17 }, (_, at) => `circle ${at}`);
    const circles = await circlesOn(club.ann);
    const choose = (person: string, name: string) =>
      club.ann.client.store.setCirclePerson({ store, name, person, isIn: true });
    for (const name of names) await choose("ann", name).then(() => circles.get({ name }).writeKey());

    const { quotas } = await club.ann.node.keepers();
    const full = vi.spyOn(quotas, "of").mockReturnValue([{ usedBytes: 9, quotaBytes: 1, isRefusing: true }]);
    await club.link(club.ann, "phone");
    expect(circles.withDueKey()).toHaveLength(names.length);
    expect(await isSaved(club.ann)).toBe(false);
    full.mockRestore();
    await club.mesh.until(() => circles.withDueKey().length === 0, 60_000);
  });
});

describe("the phrase and a keeper", () => {
  it("bring a chat and a named circle back", async () => {
    const { club, ben, hello } = await chat();
    await club.choose(club.ann, "+ben");
    const agenda = await club.say(ben, BOARD);
    expect(await isSaved(ben)).toBe(true);
    const spare = await club.recoverAlone(club.phrases.get(ben)!);
    expect(await opensAfterRestart(spare, hello)).toBe(true);
    expect(await opens(spare, agenda)).toBe(true);
  });

  it("bring a chat back right after a new phrase", async () => {
    const { club, ben, hello } = await chat();
    await club.ann.stop();
    await ben.client.node.renewAccount({});
    const spare = await club.recoverAlone(await club.confirmPhrase(ben));
    expect(await opensAfterRestart(spare, hello)).toBe(true);
  });

  it("bring a chat back right after a phrase was replaced without an account", async () => {
    const { club, ben, hello } = await chat({ hasAccount: false });
    const { link: token } = await ben.client.store.link({ store });
    await club.ann.stop();
    const { phrase } = await ben.client.node.newPhrase({});
    expect((await ben.client.node.replacePhrase({ phrase })).warnings).toEqual([]);
    ben.losePower();
    const spare = await club.start("spare");
    await allOf(spare.client.node.join({ token, phrase }));
    expect(await opensAfterRestart(spare, hello)).toBe(true);
  });
});

describe("an account is not saved", () => {
  it("while the keeper lacks a key that another device has written", async () => {
    const { club, ben } = await chat();
    await club.choose(club.ann, "+ben");
    await club.choose(club.ann, "+ann");
    club.mesh.heal(club.ann, ben);
    ben.node.redial();
    await club.mesh.until(() => ben.node.isInSync(ben.node.open(store), club.ann.self), 120_000);
    expect(await isSaved(ben)).toBe(true);
    await club.keeper.stop();
    const agenda = await club.say(club.ann, BOARD);
    expect(await opens(ben, agenda)).toBe(true);
    expect(await isSaved(ben)).toBe(false);
  });
});

describe("unlockCircles", () => {
  it("refuses a mistyped phrase, and one that the team has never had", async () => {
    const { phone } = await phoneWithoutKey();
    const unlock = (phrase: string) => phone.client.store.unlockCircles({ store, phrase });
    await expect(unlock("open sesame")).rejects.toThrow("a recovery phrase has 12 words");
    const { phrase: unused } = await phone.client.node.newPhrase({});
    await expect(unlock(unused)).rejects.toThrow("has never been your recovery phrase");
  });

  it("takes a former phrase, and warns if the present one leaves a circle locked", async () => {
    const { club, ben, hello } = await chat({ hasAccount: false });
    const newPhrase = async (): Promise<string> => (await ben.client.node.newPhrase({})).phrase;
    const former = await newPhrase();
    const present = await newPhrase();
    const { link: token } = await ben.client.store.link({ store });
    await club.ann.stop();
    await ben.client.node.replacePhrase({ phrase: former });
    await stall(ben);
    const { warnings } = await ben.client.node.replacePhrase({ phrase: present, oldPhrase: former });
    expect(warnings).toEqual([expect.stringContaining("has yet to pass on the keys")]);
    await ben.stop();

    const spare = await club.start("spare");
    await allOf(spare.client.node.join({ token, phrase: present }));
    expect(await spare.client.store.unlockCircles({ store, phrase: present })).toEqual({
      openedCount: 0,
      warnings: [expect.stringContaining("try an earlier phrase")],
    });
    expect(await spare.client.store.unlockCircles({ store, phrase: former })).toMatchObject({
      openedCount: 1,
    });
    expect(await opens(spare, hello)).toBe(true);
  });

  it.each([
    [1, true],
    [6, false],
  ])("covers a key that arrives after %i minutes: %s", async (minutes, isCovered) => {
    const { club, ben } = await chat();
    await club.choose(club.ann, "+ben");
    await club.choose(club.ann, "+ann");
    club.mesh.cut(club.ann, club.keeper);
    const agenda = await club.say(club.ann, BOARD);
    await stall(club.ann);
    const phone = await club.link(ben, "phone");
    await ben.stop();
    await phone.client.store.unlockCircles({ store, phrase: club.phrases.get(ben)! });

    await club.mesh.pass(minutes * 60_000);
    club.mesh.heal(club.ann, club.keeper);
    club.ann.node.redial();
    await club.settle();
    expect((await circlesOn(phone)).get(BOARD).view.offers).not.toHaveLength(0);
    expect(await opensAfterRestart(phone, agenda)).toBe(isCovered);
  });
});

it("the removal of a device with the phrase also unlocks circles", async () => {
  const { ben, phone, hello, phrase } = await phoneWithoutKey();
  await ben.stop();
  await phone.client.node.removeFromAccount({ phrase, device: "ben" });
  expect(await opensAfterRestart(phone, hello)).toBe(true);
});

it("refuses to delete the account of the only holder, and to take a chat from a person who lacks its key", async () => {
  const club = await Club.create();
  const ben = await club.admit("ben");
  const cara = await club.admit("cara", { hasAccount: false });
  await club.say(ben, listOf(ben, cara));
  await ben.stop();
  const { token } = await cara.client.store.addDevice({ store });
  await cara.stop();
  const phone = await club.start("phone");
  await allOf(phone.client.node.join({ token }));
  await club.settle();
  const { store: admin } = club.ann.client;
  await admin.revokeDevice({ store, device: toHex(cara.self), keep: [toHex(phone.self)] });
  await expect(admin.revoke({ store, member: "ben" })).rejects.toThrow(
    "only ben can open some rows of a private chat",
  );

  await ben.start();
  await club.choose(club.ann, "+ben");
  await club.say(ben, BOARD);
  await expect(ben.client.node.deleteAccount({ phrase: club.phrases.get(ben)! })).rejects.toThrow(
    /^only ben can open some rows of the circle "board"/,
  );
  // Nobody who stays could read the chat.
  await admin.revoke({ store, member: toHex(phone.self) });
  await club.choose(club.ann, "+ann");
  await admin.revoke({ store, member: "ben" });
});
