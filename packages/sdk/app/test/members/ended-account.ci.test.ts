/** What a device and the other members see when an account ends, or the device signs out. */
import { problemIn } from "@lattice/handle";
import { LocalDevice } from "@lattice/handle/host";
import { expect, it, vi } from "vitest";
import { defineApp } from "../../src/index.ts";
import { codesOf, refusalOf, scene } from "./account-scene.ts";

it("lists a member who has signed out everywhere, until an admin removes them", async () => {
  await using world = scene();
  const team = await (await world.start("ann")).found("flat");
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  await laptop.join(await team.invite());
  const phrase = await laptop.savePhrase();
  await phone.recover({ phrase });
  await laptop.account.removeDevice("phone", { phrase });
  await world.mesh.pass(3_000);
  expect(await team.membersWithoutDevice.ready()).toEqual([]);
  await laptop.account.signOut();
  await world.mesh.pass(3_000);
  const absent = await team.membersWithoutDevice.ready();
  expect(absent).toHaveLength(1);
  const { id, name } = absent[0]!;
  const founder = { name: "ann", isPresent: true };
  expect(await team.people.ready()).toMatchObject([founder, { id, name, isPresent: true }]);
  await team.remove(absent[0]!);
  await world.mesh.until(async () => expect(await team.formerMembers.ready()).toHaveLength(1));
  expect(await team.membersWithoutDevice.ready()).toEqual([]);
  expect(await team.people.ready()).toMatchObject([founder, { id, name, isPresent: false }]);
});

it.each(["delete", "bringTeams"] as const)(
  "frees a device that has recovered a deleted account, by %s",
  async (remedy) => {
    await using world = scene();
    const ann = await world.start("ann");
    const team = await ann.found("flat");
    const ben = await world.start("ben");
    await ben.join(await team.invite());
    const deletedPhrase = await ben.savePhrase();
    const phrase = await ann.savePhrase();
    await ben.account.delete({ phrase: deletedPhrase });

    const next = await world.start("next");
    const advice = "remove-from-account,delete-account";
    expect(codesOf(await next.recover({ phrase: deletedPhrase }))).toEqual(["account-deleted"]);
    expect(await refusalOf(next.found("club"))).toBe(`account-deleted: ${advice}`);
    expect(await refusalOf(next.join(await team.invite()))).toBe(`account-deleted: ${advice}`);
    if (remedy === "delete") {
      expect(await refusalOf(next.recover({ phrase }))).toBe("account-exists: delete-account,bring-teams");
      await next.account.delete();
    }
    await next.recover({ phrase, bringTeams: remedy === "bringTeams" });
    await next.found("club");
    expect(await next.teamNames()).toEqual(["club: member", "flat: member"]);
  },
);

it.each(["signOut", "delete"] as const)("does not warn of its own steps during %s", async (call) => {
  await using world = scene();
  const team = await (await world.start("ann")).found("flat");
  const ben = await world.start("ben");
  await ben.join(await team.invite());
  const phrase = await ben.savePhrase();
  // The only device of an account cannot step down from it.
  await (await world.start("phone")).recover({ phrase });
  const account = await ben.node.account();

  // A watcher may read the status at any moment, so this reads it after the step down, and while each copy is deleted.
  const seen: unknown[][] = [];
  const look = async () => void seen.push([...(await account.status()).warnings]);
  const stepDown = account.stepDown.bind(account);
  vi.spyOn(account, "stepDown").mockImplementation(() => stepDown().then(look));
  const roots = call === "delete" ? [account.open()] : [account.open(), ...account.teams()];
  for (const root of roots) {
    const close = root.close.bind(root);
    vi.spyOn(root, "close").mockImplementation((...given) => look().then(() => close(...given)));
  }
  await ben.account[call]({ phrase });
  expect(seen).not.toHaveLength(0);
  expect(seen.flat()).toEqual([]);
});

it("still reports the removal from its account while a sign-out runs", async () => {
  await using world = scene();
  const team = await (await world.start("ann")).found("flat");
  const laptop = await world.start("laptop");
  await laptop.join(await team.invite());
  const phrase = await laptop.savePhrase();
  const phone = await world.start("phone");
  await phone.recover({ phrase });
  await laptop.account.removeDevice("phone");
  const account = await phone.node.account();
  const codes = async () => (await account.status()).warnings.map((each) => problemIn(each).code);
  await world.mesh.until(async () => expect(await codes()).toContain("device-removed"));

  // The sign-out may still be refused. A page that had left its screen for this end could not offer `force` then.
  await account.whileSigningOut(async () => expect(await codes()).toEqual(["device-removed"]));
  await phone.account.signOut({ force: true });
  expect(await codes()).toEqual([]);
});

it("names nobody once a sign-out has resolved, although the next node has not started", async () => {
  await using world = scene();
  const { node, found, account: calls } = await world.start("laptop");
  await calls.rename("Ann");
  await (await found("flat")).close();
  const nextStart = Promise.withResolvers<void>();
  let isErased = false;
  const device = new LocalDevice({
    async start() {
      if (isErased) await nextStart.promise;
      return { node, close: async () => undefined };
    },
    erase: () => void (isErased = true),
  });
  const { account } = defineApp({ tables: {}, account: {} }).on({ device });
  const stop = account.status.subscribe(() => undefined);
  expect((await account.status.ready()).name).toBe("Ann");

  await account.signOut({ force: true });
  expect(account.status.getSnapshot()).toMatchObject({ isReady: true, value: { state: "none", name: "" } });
  stop();
  nextStart.resolve();
});
