/** What an open team reports when it ends, and what the others can do afterwards. */
import { expect, it } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { until } from "../../../../../test/harness/until.ts";
import { problemOf } from "../../src/index.ts";
import { codesOf, scene, untilReported } from "../members/account-scene.ts";

const codeOf = async (call: Promise<unknown>) => problemOf(await failureOf(call)).code;

it("tells an open page, its next write and a reload that the team was deleted", async () => {
  await using world = scene();
  const hers = await (await world.start("ann")).found("flat");
  const ben = await world.start("ben", { isPage: true });
  const his = await ben.join(await hers.invite());
  const ends: unknown[] = [];
  for (const team of [hers, his])
    team.end.subscribe(({ value }) => value && ends.push([team === his, value]));
  await hers.destroy();
  await world.mesh.until(() => expect(ends).toEqual([[true, "deleted"]]));

  const status = await his.status.ready();
  expect([status.membership, status.isSaved, status.warnings]).toEqual([
    "deleted",
    false,
    ["the team was deleted"],
  ]);
  expect(await his.me.ready()).toMatchObject({ role: undefined, canWrite: false });
  const calls = [
    () => his.tables.costs.insert({ amount: 1 }),
    () => his.tables.costs.list(),
    () => his.upload(new Blob(["scan"])),
    () => his.addDevice(),
    () => ben.resume({ store: his.id }),
  ];
  for (const call of calls)
    expect(problemOf(await failureOf(call()))).toMatchObject({
      code: "team-deleted",
      data: { team: "flat", id: his.id },
      text: "the team was deleted",
    });

  expect(await ben.teams.ready()).toEqual([]);
  const { teams, problems } = await ben.account.status.ready();
  expect(teams).toMatchObject([{ name: "flat", state: "ended", isDeleted: true }]);
  expect(codesOf(problems)).toContain("team-deleted");
  await ben.account.leave(his.id);
  expect(await ben.teamNames()).toEqual([]);
});

it("has a removal in the first value of `team.end`", async () => {
  await using world = scene();
  const hers = await (await world.start("ann")).found("flat");
  const his = await (await world.start("ben")).join(await hers.invite());
  await hers.remove("ben");
  await world.mesh.until(async () => expect((await his.store.status()).membership).toBe("removed"));
  expect(await his.end.ready()).toBe("removed");
});

it("tells the other device that its account and its teams have ended", async () => {
  await using world = scene();
  const hers = await (await world.start("ann")).found("flat");
  const laptop = await world.start("laptop");
  await laptop.join(await hers.invite());
  await laptop.found("diary");
  const phrase = await laptop.savePhrase();
  const phone = await world.start("phone");
  await phone.recover({ phrase });
  const teams = [(await phone.resume({ store: "flat" }))!, (await phone.resume({ store: "diary" }))!];
  const own = (await phone.account.open())!;
  await laptop.account.delete({ phrase });

  await untilReported(world, async () => {
    expect(await Promise.all(teams.map(({ end }) => end.ready()))).toEqual(["removed", "deleted"]);
    expect(codesOf((await phone.account.status.ready()).problems)).toEqual(["account-deleted"]);
  });
  expect(await codeOf(teams[0]!.tables.costs.insert({ amount: 1 }))).toBe("removed");
  expect(await codeOf(teams[1]!.tables.costs.insert({ amount: 1 }))).toBe("team-deleted");
  expect(await codeOf(own.tables.notes.insert({ text: "late" }))).toBe("account-deleted");
});

it("tells a second tab that the first one has left", async () => {
  await using world = scene();
  const hers = await (await world.start("ann")).found("flat");
  const ben = await world.start("ben");
  const first = await ben.join(await hers.invite());
  const second = (await ben.resume())!;
  second.end.subscribe(() => undefined);
  expect(await first.leave()).toEqual([]);
  await until(() => expect(second.end.getSnapshot().value).toBe("closed"));
  expect(first.end.getSnapshot().value).toBeUndefined();
  expect(await codeOf(second.tables.costs.insert({ amount: 1 }))).toBe("team-closed");
});

it.each([true, false])(
  "does not let in a person who has deleted their account, with the phrase: %s",
  async (hasPhrase) => {
    await using world = scene();
    const team = await (await world.start("ann")).found("flat");
    const ben = await world.start("ben");
    await ben.join(await team.invite());
    const phrase = await ben.savePhrase();
    await ben.account.delete(hasPhrase ? { phrase } : { withoutPhrase: true });
    await world.mesh.pass(3_000);
    for (const absent of await team.membersWithoutDevice.ready()) await team.remove(absent);

    await world.mesh.until(async () =>
      expect(await team.formerMembers.ready()).toMatchObject([{ name: "ben", hasDeletedAccount: true }]),
    );
    const [former] = await team.formerMembers.ready();
    expect(await codeOf(team.readmit(former!))).toBe("member-deleted-account");
    expect(await team.members.ready()).toHaveLength(1);
  },
);

it("says that a lower role ends the link which its member has used", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  const team = await ann.found("flat");
  await ann.savePhrase();
  const link = await team.invite({ uses: 20 });
  await (await world.start("ben")).join(link);
  await (await world.start("cara")).join(await team.invite());
  const problems = async () => (await team.store.status()).problems ?? [];
  await team.setRole("cara", "reader");
  expect(codesOf(await problems())).not.toContain("group-link-ended");

  expect(codesOf(await team.setRole("ben", "reader", { dryRun: true }))).toEqual(["would-end-link"]);
  await team.setRole("ben", "reader");
  const ended = [{ code: "group-link-ended", data: { member: "ben", cause: "lower-role" } }];
  expect(await problems()).toMatchObject(ended);
  // The warnings of a call show for only a minute.
  await world.mesh.pass(61_000);
  expect(await problems()).toMatchObject(ended);
  await team.invite({ uses: 20 });
  expect(await problems()).toEqual([]);
});
