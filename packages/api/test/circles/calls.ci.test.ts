/** `ListCircles` and `SetCirclePerson`, and what other calls say about the notes of circles. */
import { toHex } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { exportOf, importInto } from "../../../../test/harness/nodes/client-steps.ts";
import { allOf } from "../../../../test/harness/nodes/steps.ts";
import { BOARD, cipherOn, Club, listOf, opCountOn, opens, personOf, seal, store } from "./club.ts";

describe("listCircles", () => {
  it("has named circles with their former people, and only the caller's lists", async () => {
    const club = await Club.create();
    const ben = await club.admit("ben");
    const cara = await club.admit("cara");
    for (const change of ["+ben", "+cara", "-cara"] as const) await club.choose(club.ann, change);
    await club.say(ben, listOf(ben, cara));

    const { circles: ofAnn } = await club.ann.client.store.listCircles({ store });
    expect(ofAnn).toMatchObject([{ name: "board", isInside: false }]);
    expect(ofAnn[0]!.people).toHaveLength(2);
    expect(ofAnn[0]!.people).toContainEqual({ person: personOf(ben), isPresent: true });
    expect(ofAnn[0]!.people).toContainEqual({ person: personOf(cara), isPresent: false });
    expect((await cara.client.store.listCircles({ store })).circles).toMatchObject([
      { name: "board", isInside: false },
      { name: "", isInside: true },
    ]);
  });

  it("loads no circles in a team that has none", async () => {
    const club = await Club.create();
    await club.admit("ben");
    expect(await club.ann.client.store.listCircles({ store })).toEqual({ circles: [] });
    const spare = await club.recoverAlone(club.phrases.get(club.ann)!);
    await spare.client.node.getAccount({});
    expect(cipherOn(spare).loadedCircles).toBeUndefined();
  });
});

describe("setCirclePerson", () => {
  it("takes any key of a person, and can be repeated", async () => {
    const club = await Club.create();
    const ben = await club.admit("ben");
    const before = opCountOn(club.ann);
    const keys = club.ann.node.open(store).system.keysOf(ben.self);
    expect(keys.length).toBeGreaterThan(1);
    for (const key of keys) await club.choose(club.ann, `+${toHex(key)}`);
    expect(opCountOn(club.ann)).toBe(before + 1);
    expect((await ben.client.store.listCircles({ store })).circles).toMatchObject([{ isInside: true }]);
  });

  it("has given the keeper the change and the keys when it returns", async () => {
    const club = await Club.create();
    const ben = await club.admit("ben", { role: "reader" });
    await club.choose(club.ann, "+ann");
    const agenda = await club.say(club.ann, BOARD);
    await ben.stop();
    await club.ann.client.store.setCirclePerson({ store, ...BOARD, person: "ben", isIn: true });
    club.ann.losePower();
    await ben.start();
    await club.mesh.until(async () => expect(await opens(ben, agenda)).toBe(true));
  });

  it("first fetches an addition that it has missed", async () => {
    const club = await Club.create();
    const ben = await club.admit("ben", { role: "admin" });
    const cara = await club.admit("cara");
    await club.ann.stop();
    await club.choose(ben, "+cara");
    await club.ann.start();
    await club.choose(club.ann, "-cara");
    expect((await cara.client.store.listCircles({ store })).circles).toMatchObject([{ isInside: false }]);
  });

  it("writes nothing if it refuses", async () => {
    const club = await Club.create();
    const ben = await club.admit("ben");
    const cara = await club.admit("cara", { role: "admin" });
    await club.ann.client.store.revoke({ store, member: "cara" });
    await club.ann.client.store.create({ name: "plain" });
    await club.settle();
    for (const [device, request, text] of [
      [ben, {}, "only admins choose the people of a circle"],
      [cara, {}, "ask for a new invite"],
      [club.ann, { name: "" }, "the name of a circle must have"],
      [club.ann, { person: "bem" }, 'did you mean "ben"'],
      [club.ann, { person: "cara" }, "not in the team"],
      [club.ann, { store: "plain", person: "ann" }, "circles need an encrypted team"],
    ] as const) {
      const before = opCountOn(device);
      const call = device.client.store.setCirclePerson({
        store,
        ...BOARD,
        person: "ben",
        isIn: true,
        ...request,
      });
      await expect(call).rejects.toThrow(text);
      expect(opCountOn(device)).toBe(before);
    }
  });

  it("needs force if only the removed person has the keys, and its advice brings them to the others", async () => {
    const club = await Club.create();
    const ben = await club.admit("ben");
    const cara = await club.admit("cara");
    await club.choose(club.ann, "+ben");
    const agenda = await club.say(ben, BOARD);
    await ben.stop();
    await club.choose(club.ann, "+cara");
    await club.say(cara, BOARD);
    await expect(club.choose(club.ann, "-ben")).rejects.toThrow("only ben can open some rows");
    const forced = { store, ...BOARD, person: "ben", force: true };
    const { warnings } = await club.ann.client.store.setCirclePerson(forced);
    expect(warnings).toEqual([expect.stringContaining("add ben again")]);

    await club.choose(club.ann, "+ben");
    await ben.start();
    await club.settle();
    expect(await club.choose(club.ann, "-ben")).toEqual([]);
    expect(await opens(cara, agenda)).toBe(true);
  });
});

it("warns of a cut that undoes a removal from a circle, also in a preview", async () => {
  const club = await Club.create();
  const ben = await club.admit("ben", { role: "admin" });
  await club.admit("cara");
  await club.choose(club.ann, "+cara");
  const sinceMs = BigInt(club.mesh.clock.now());
  await club.settle();
  await club.choose(ben, "-cara");
  await club.ann.stop();
  await club.ann.start();

  const undoing = expect.stringContaining('this also undoes the removal of cara from the circle "board"');
  const revoke = async (request: object): Promise<string[]> =>
    (await club.ann.client.store.revoke({ store, member: "ben", ...request })).warnings;
  expect(await revoke({ sinceMs, dryRun: true })).toContainEqual(undoing);
  expect(await revoke({ dryRun: true })).not.toContainEqual(undoing);
  expect(await revoke({ sinceMs })).toContainEqual(undoing);
});

it("shows changes of named circles in the activity, and no list anywhere", async () => {
  const club = await Club.create();
  const ben = await club.admit("ben");
  const cara = await club.admit("cara");
  const { position: since } = await club.ann.client.store.activity({ store });
  for (const change of ["+ben", "-ben"] as const) await club.choose(club.ann, change);
  await club.say(ben, listOf(ben, cara));

  const { changes } = await club.ann.client.store.activity({ store, since });
  expect(changes.map(({ text }) => text)).toEqual([
    'removed ben from the circle "board"',
    'added ben to the circle "board"',
  ]);
  const { intentions } = await club.ann.client.store.history({ store, limit: 3 });
  expect(intentions).toMatchObject(
    Array(3).fill({ summary: "change the keys or people of a circle", note: "" }),
  );
  expect(await club.ann.client.store.verify({ store })).toMatchObject({ problems: [] });
  expect(club.ann.node.warnings()).toEqual([]);
  expect(club.mesh.warnings).toEqual([]);
});

it("counts a write in a circle as unconfirmed while its key is", async () => {
  const club = await Club.create();
  const ben = await club.admit("ben");
  await club.keeper.stop();
  await seal(ben, listOf(ben, club.ann));
  const unconfirmedCount = async (): Promise<number> =>
    (await ben.node.custody.report(ben.node.open(store))).unconfirmedCount;
  expect(await unconfirmedCount()).toBe(1);
  club.keeper.start();
  ben.node.redial();
  await club.mesh.until(async () => (await unconfirmedCount()) === 0);
});

it("brings a circle back from a backup and the phrase, without a keeper", async () => {
  const club = await Club.create();
  const ben = await club.admit("ben");
  const hello = await club.say(ben, listOf(ben, club.ann));
  const backup = await exportOf(ben, { store });
  const { link: token } = await ben.client.store.link({ store });
  await club.stopAll();
  await club.keeper.stop();

  const spare = await club.start("spare");
  await importInto(spare, backup);
  await allOf(spare.client.node.join({ token, phrase: club.phrases.get(ben)! }));
  await spare.stop();
  await spare.start();
  expect(await opens(spare, hello)).toBe(true);
});
