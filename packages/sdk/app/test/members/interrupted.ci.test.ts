/** A call of the account that breaks off half way says what it has done, and repeating it finishes it. */
import { expect, it, vi } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { codesOf, refusalOf, scene } from "./account-scene.ts";

type World = ReturnType<typeof scene>;

const losePower = (): Promise<never> => Promise.reject(new Error("no power"));

/** Ben has replaced a lost phrase, which he cannot take out of Ann's team. */
async function withLostPhrase(world: World) {
  const team = await (await world.start("ann")).found("flat");
  const ben = await world.start("ben");
  await ben.join(await team.invite());
  await ben.savePhrase();
  await ben.account.newPhrase();
  return { ben, phrase: await ben.savePhrase() };
}

it("blames no thief for a deletion that has lost its keeper, and names what remains at its end", async () => {
  await using world = scene();
  const { ben, phrase } = await withLostPhrase(world);
  const { departures } = ben.node;
  const leave = departures.leave.bind(departures);
  vi.spyOn(departures, "leave").mockImplementationOnce((...given) =>
    leave(...given).then(() => world.mesh.cut(ben.node, world.keeper)),
  );
  await expect(ben.account.delete({ phrase })).rejects.toThrow(/^the deletion has begun/);
  expect(await refusalOf(ben.found("club"))).toBe("account-deleted: delete-account");

  world.mesh.heal(ben.node, world.keeper);
  expect(await ben.account.delete({ phrase })).toMatchObject([
    { code: "keys-remain", data: { team: "flat", keys: "your earlier recovery phrase" } },
  ]);
});

it("finishes leaving a team in which only a lost phrase remains, and names that", async () => {
  await using world = scene();
  const { ben, phrase } = await withLostPhrase(world);
  const { departures } = ben.node;
  const leave = departures.leave.bind(departures);
  vi.spyOn(departures, "leave").mockImplementationOnce((...given) => leave(...given).then(losePower));
  await failureOf(ben.account.leave("flat", { phrase }));

  const again = await world.start("ben");
  expect(codesOf(await again.account.leave("flat", { phrase }))).toEqual(["keys-remain"]);
  expect(await again.teamNames()).toEqual([]);
});

it("does not give the unsaved phrase of a deleted account to the next one", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  await ann.found("flat");
  const deletedPhrase = await ann.account.showPhrase();
  const { disk, machine } = world.mesh.device("ann");
  const sync = disk.sync.bind(disk);
  // The disk fails as soon as all copies are deleted.
  const failing = vi.spyOn(disk, "sync");
  failing.mockImplementation(() => (ann.node.entries().length === 0 ? losePower() : sync()));
  await failureOf(ann.account.delete());
  machine.crash({ machine: false });
  failing.mockRestore();

  const again = await world.start("ann");
  await again.found("club");
  expect(await again.account.showPhrase()).not.toBe(deletedPhrase);
  expect(await again.status()).toMatchObject({ state: "active" });
});

it("says that a failed call for a new phrase has put the device into the new account", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  await ann.found("flat");
  await ann.savePhrase();
  vi.spyOn(ann.node.people, "addPhraseTo").mockRejectedValueOnce(new Error("the disk is full"));
  expect(await failureOf(ann.account.newPhrase())).toMatchObject({
    message: expect.stringMatching(/^this device is in the new account, .*: the disk is full$/),
    details: { outcome: "written" },
  });
  const phrase = await ann.account.showPhrase();

  await ann.account.newPhrase();
  expect([await ann.savePhrase(), await ann.teamNames()]).toEqual([phrase, ["flat: member"]]);
});

it("advises to repeat a recovery that has ended before it had the keys of the account", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  await ann.found("flat");
  const phrase = await ann.savePhrase();
  await world.mesh.device("ann").stop();
  const next = await world.start("next");
  const { disk, machine } = world.mesh.device("next");
  const account = await next.node.account();
  const sync = disk.sync.bind(disk);
  // The disk fails as soon as it has the device's admission to the account.
  let hasAdmission = false;
  const failing = vi.spyOn(disk, "sync").mockImplementation(async () => {
    const isAdmitted = account.root !== undefined;
    await (hasAdmission ? losePower() : sync());
    hasAdmission ||= isAdmitted;
  });
  await failureOf(next.recover({ phrase }));
  machine.crash({ machine: false });
  failing.mockRestore();

  const again = await world.start("next");
  expect((await again.status()).warnings).toEqual([expect.stringMatching(/lacks keys of its account/)]);
  await again.recover({ phrase });
  expect(await again.teamNames()).toEqual(["flat: member"]);
});

it("says that a failed hand-over has made a second owner, and that a failed sign-out has begun", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  const team = await ann.found("flat");
  const phrase = await ann.savePhrase();
  const ben = await world.start("ben");
  await ben.join(await team.invite());
  const root = ann.node.open("flat");
  const { disk, machine } = world.mesh.device("ann");
  const sync = disk.sync.bind(disk);
  // The disk fails at the second step, which lowers Ann's device.
  const failing = vi.spyOn(disk, "sync");
  failing.mockImplementation(() => (root.roster.can(root.author, "own") ? sync() : losePower()));
  await expect(team.handOver("ben", { phrase })).rejects.toThrow(/^ben is an owner now, but/);
  machine.crash({ machine: false });
  failing.mockRestore();

  const again = await world.start("ann");
  await world.mesh.device("ann").client.store.handOver({ store: "flat", member: "ben", phrase });
  expect(await again.status()).toMatchObject({ teams: [{ role: "admin" }] });

  vi.spyOn(await again.node.account(), "discard").mockImplementationOnce(losePower);
  await expect(again.account.signOut()).rejects.toThrow(/^the sign-out has begun/);
  await again.account.signOut();
  expect(again.node.entries()).toEqual([]);
});
