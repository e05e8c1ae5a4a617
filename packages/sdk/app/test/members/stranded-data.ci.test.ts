/** A device that was offline while its person left or was removed may have the last copy of a write or a file. */
import { expect, it } from "vitest";
import { refusalOf, scene } from "./account-scene.ts";

type World = ReturnType<typeof scene>;

const QUOTA_BYTES = 2 ** 20;

/** Ann owns the team. Ben has a second device, whose row and file the keeper has. */
async function benWithPhone(world: World) {
  const { mesh, keeper } = world;
  const ann = await world.start("ann");
  const ben = await world.start("ben");
  const hers = await ann.create({ name: "flat", token: keeper.token({ quotaBytes: QUOTA_BYTES }) });
  const his = await ben.join(await hers.invite());
  const phrase = await ben.savePhrase();
  const phone = await world.start("phone");
  await phone.recover({ phrase });
  const onPhone = (await phone.resume({ store: "flat" }))!;
  await onPhone.tables.costs.insert({ amount: 1, scan: await onPhone.upload(new Blob(["sent"])) });
  await mesh.until(async () => (await phone.status()).saved);

  const disconnect = (): void => mesh.cut(phone.node, keeper, ann.node, ben.node);
  async function hearOfEnd(): Promise<void> {
    mesh.heal(phone.node, keeper, ann.node, ben.node);
    await mesh.until(() => phone.node.departures.isOutside(phone.node.open("flat")), 120_000);
  }
  return { ann, ben, phone, hers, his, onPhone, phrase, disconnect, hearOfEnd };
}

it.each([true, false])("needs force to sign out after its person has left: %s", async (hasUnsentRow) => {
  await using world = scene();
  const { ben, phone, his, onPhone, phrase, disconnect, hearOfEnd } = await benWithPhone(world);
  // A sign-out needs a keeper that holds the account, which it does only together with a team.
  await ben.found("diary");
  disconnect();
  if (hasUnsentRow) await onPhone.tables.costs.insert({ amount: 2 });
  await his.leave({ phrase });
  await hearOfEnd();
  await world.mesh.until(async () => expect(await phone.teamNames()).toEqual(["diary: member"]), 120_000);

  if (hasUnsentRow) {
    expect(await refusalOf(phone.account.signOut())).toBe("only-here: force");
    expect(await refusalOf(phone.account.delete({ phrase }))).toBe("only-here: export,force");
    expect(await phone.teamNames()).toEqual(["diary: member"]);
    expect(await onPhone.tables.costs.list()).toHaveLength(2);
  }
  await phone.account.signOut({ force: hasUnsentRow });
  expect(phone.node.entries()).toEqual([]);
});

it("keeps an unsent row after another device has deleted the account", async () => {
  await using world = scene();
  const { ben, phone, onPhone, phrase, disconnect, hearOfEnd } = await benWithPhone(world);
  disconnect();
  await onPhone.tables.costs.insert({ amount: 2 });
  await ben.account.delete({ phrase });
  await hearOfEnd();
  await world.mesh.until(async () => (await phone.status()).state === "ended", 120_000);

  expect(await refusalOf(phone.account.delete({ phrase }))).toBe("only-here: export,force");
  await phone.account.delete({ phrase, force: true });
  expect(phone.node.entries()).toEqual([]);
});

it("refuses a deletion before it ends anything, if only its own syncs show the removal", async () => {
  await using world = scene();
  const { ann, phone, hers, onPhone, phrase, disconnect } = await benWithPhone(world);
  await phone.join(await (await ann.found("club")).invite());
  disconnect();
  await onPhone.tables.costs.insert({ amount: 2 });
  await hers.remove("ben");
  // The old connections time out meanwhile, so the deletion dials again.
  await world.mesh.pass(60_000);
  world.mesh.heal(phone.node, world.keeper);

  expect(await refusalOf(phone.account.delete({ phrase }))).toBe("only-here: export,force");
  expect(await phone.teamNames()).toContain("club: member");
});

it("keeps a file that only the devices of a removed person hold", async () => {
  await using world = scene();
  const { ann, ben, phone, hers, his, onPhone, phrase, hearOfEnd } = await benWithPhone(world);
  world.mesh.cut(ann.node, ben.node, phone.node);
  // The keeper takes the row, but has no room for the file.
  const scan = await onPhone.upload(new Blob([new Uint8Array(QUOTA_BYTES)]));
  const id = await onPhone.tables.costs.insert({ amount: 2, scan });
  await world.mesh.until(async () => expect(await hers.tables.costs.list()).toHaveLength(2));
  await world.mesh.until(async () => expect(await his.tables.costs.list()).toHaveLength(2));
  await (await his.tables.costs.get(id))!.scan!.blob();
  await hers.remove("ben", { force: true });
  await hearOfEnd();

  await expect(phone.account.delete({ phrase })).rejects.toThrow(/^1 file in "flat" .*only on this device/);
});

it("keeps the file of a private row on a device that the account has removed", async () => {
  await using world = scene();
  const { mesh } = world;
  const { ben, phone, phrase } = await benWithPhone(world);
  mesh.cut(phone.node, ben.node);
  const diary = (await phone.account.open())!;
  const scan = await diary.upload(new Blob([new Uint8Array(QUOTA_BYTES)]));
  await diary.tables.notes.insert({ text: "bill", scan });
  await mesh.pass(10_000);
  await ben.account.removeDevice("phone", { phrase, force: true });
  await mesh.until(async () => (await phone.status()).state === "ended", 120_000);

  expect(await refusalOf(phone.account.delete({ phrase }))).toBe("only-here: recover-account,force");
});
