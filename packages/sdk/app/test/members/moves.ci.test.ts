/** A device moves into another account of its user, or does without a lost phrase. */
import { expect, it, vi } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { allOf } from "../../../../../test/harness/nodes/steps.ts";
import { codesOf, refusalOf, scene } from "./account-scene.ts";

it("joins two accounts, with their teams, private rows and files, and one phrase then removes both devices", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const desk = await world.start("desk");
  const next = await world.start("next");
  await Promise.all([laptop.found("flat"), desk.found("club")]);
  const first = (await laptop.account.open())!;
  const second = (await desk.account.open())!;
  for (const id of ["both", "deleted"]) await first.tables.notes.insert({ id, text: "laptop" });
  await first.tables.notes.delete("deleted");
  await world.mesh.pass(1_000);
  for (const id of ["both", "deleted"]) await second.tables.notes.insert({ id, text: "desk" });
  await second.tables.notes.insert({ id: "own", text: "bill", scan: await second.upload(new Blob(["pdf"])) });
  const phrase = await laptop.savePhrase();
  const oldPhrase = await desk.savePhrase();
  const link = await laptop.account.link();
  const join = (options: object) => desk.joinAccount(link, { bringTeams: true, ...options });
  expect(await refusalOf(desk.joinAccount(link))).toBe("account-exists: bring-teams");
  expect(await refusalOf(join({}))).toBe("phrase-needed: give-phrase");
  expect(await refusalOf(join({ phrase: oldPhrase }))).toBe("phrase-wrong: ");
  expect(await refusalOf(join({ phrase }))).toBe("old-phrase-needed: give-former-phrase,force");
  expect(await refusalOf(join({ phrase, oldPhrase: phrase }))).toBe("phrase-wrong: ");
  await expect(join({ phrase, oldPhrase: phrase })).rejects.toThrow("the old phrase is wrong");
  expect(await join({ phrase, oldPhrase })).toEqual({ isDone: true, problems: [] });
  await world.mesh.pass(10_000);
  for (const each of [laptop, desk]) {
    expect(await each.teamNames()).toEqual(["club: member", "flat: member"]);
    expect(await each.status()).toMatchObject({ saved: true, warnings: [] });
  }
  for (const name of ["laptop", "desk"]) await world.mesh.device(name).stop();

  expect(await next.recover({ phrase })).toEqual([]);
  for (const name of ["laptop", "desk"]) await next.account.removeDevice(name, { phrase });
  expect([next.people("flat"), next.people("club")]).toEqual([["next"], ["next"]]);
  expect(await next.status()).toMatchObject({ saved: true, warnings: [] });
  const { notes: found } = (await next.account.open())!.tables;
  expect(await found.get("deleted")).toBeUndefined();
  expect((await found.get("both"))!.text).toBe("desk");
  expect(await (await found.get("own"))!.scan!.blob().then((blob) => blob.text())).toBe("pdf");
});

it("makes one member of two, with the higher role", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const team = await ann.found("flat");
  await ann.savePhrase();
  const id = await (await laptop.join(await team.invite())).tables.costs.insert({ amount: 1 });
  const second = await phone.join(await team.invite({ role: "admin" }));
  const other = await second.tables.costs.insert({ amount: 2 });
  await laptop.account.rename("Ben");
  await phone.account.rename("Benny");
  const phrase = await laptop.savePhrase();
  expect(codesOf(await phone.recover({ phrase, bringTeams: true }))).toEqual(["members-merged"]);
  await second.tables.costs.update(id, { amount: 10 });
  const later = await second.tables.costs.insert({ amount: 3 });
  await world.mesh.pass(5_000);
  expect(ann.people("flat")).toEqual(["ann", "laptop,phone"]);
  expect((await team.store.people()).map((each) => `${each.name} ${each.role}`).sort()).toEqual([
    "Ben admin",
    "ann owner",
  ]);
  expect(await team.formerMembers.ready()).toEqual([]);
  const late = await (await world.start("late")).join(await team.invite());
  await world.mesh.pass(3_000);
  const found = await Promise.all([id, other, later].map((each) => late.tables.costs.get(each)));
  expect(found.map((row) => row?.amount)).toEqual([10, 2, 3]);
  for (const each of [team, second]) expect((await each.store.status()).warnings).toEqual([]);
  await laptop.account.removeDevice("phone", { phrase });
  expect(laptop.people("flat")).toEqual(["ann", "laptop", "late"]);
});

it("replaces a lost paper, and tells the other device, which works on until it follows", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const desk = await world.start("desk");
  const next = await world.start("next");
  await laptop.found("flat");
  await desk.recover({ phrase: await laptop.savePhrase() });
  expect(codesOf(await laptop.account.newPhrase())).toEqual([
    "devices-not-moved",
    "phrase-added-late",
    "phrase-unsaved",
  ]);
  const phrase = await laptop.savePhrase();
  await world.mesh.pass(3_000);
  expect(await desk.status()).toMatchObject({
    saved: false,
    warnings: [expect.stringContaining("laptop has given you a newer phrase")],
  });
  await desk.recover({ phrase, bringTeams: true });
  await next.recover({ phrase });
  await world.mesh.pass(3_000);
  for (const each of [laptop, desk, next])
    expect(await each.status()).toMatchObject({ saved: true, warnings: [] });
  expect(next.people("flat")).toEqual(["desk,laptop,next"]);
  await laptop.account.removeDevice("desk", { phrase });
  expect(laptop.people("flat")).toEqual(["laptop,next"]);
  expect(await refusalOf(next.account.removeDevice("laptop", { phrase }))).toBe(
    "outranked: give-earlier-phrase,copy-store",
  );
  await expect(next.account.removeDevice("laptop", { phrase })).rejects.toThrow(
    "harmless if it is just dead",
  );
  expect((await next.status()).warnings).toEqual([
    expect.stringContaining("laptop is older than your phrase"),
  ]);
});

it("keeps the private edits that two devices have made between their moves", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const desk = await world.start("desk");
  const notesOn = async ({ account }: typeof desk) => (await account.open())!.tables.notes;
  const edit = async (device: typeof desk, text: string) => {
    const own = await notesOn(device);
    await own.update("plan", { text });
    const body = await (await own.get("plan"))!.body.open();
    body.doc.getText().insert(0, `${text} `);
    await body.close();
    await world.mesh.pass(1_000);
  };
  await laptop.found("flat");
  await (await notesOn(laptop)).insert({ id: "plan", text: "" });
  await edit(laptop, "first");
  await desk.recover({ phrase: await laptop.savePhrase() });
  await laptop.account.newPhrase();
  await edit(desk, "desk");
  await edit(laptop, "laptop");
  await desk.recover({ phrase: await laptop.savePhrase(), bringTeams: true });
  await world.mesh.pass(3_000);
  const found = await notesOn(laptop);
  expect(await found.get("plan")).toMatchObject({
    text: "laptop",
    $conflicts: { text: [{ value: "laptop" }, { value: "desk" }] },
  });
  expect((await (await found.get("plan"))!.body.open()).doc.getText().toJSON()).toMatch(
    /^(desk laptop|laptop desk) first $/,
  );
});

it("gives a thief nothing that outlasts the removal of the stolen device", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const thief = await world.start("thief");
  await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  await phone.recover({ phrase });
  await phone.account.newPhrase();
  await thief.recover({ phrase: await phone.savePhrase() });
  await laptop.account.removeDevice("phone", { phrase, force: true });
  expect(laptop.people("flat")).toEqual(["laptop"]);
  expect(laptop.node.open("flat").system.recoveryKeys()).toHaveLength(1);
  expect(await laptop.status()).toMatchObject({ saved: true, warnings: [] });
});

it("stays in the old account if it cannot enter the new one, and finishes a move that has broken off", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  let desk = await world.start("desk");
  await Promise.all([laptop.found("flat"), desk.found("club")]);
  const phrase = await laptop.savePhrase();
  const oldPhrase = (await desk.account.showPhrase())!;
  const unknown = await desk.node.people.newPhrase();
  expect(await refusalOf(desk.recover({ phrase: unknown, bringTeams: true }))).toMatch(/^account-not-found/);
  expect([await desk.teamNames(), await desk.account.showPhrase()]).toEqual([["club: member"], oldPhrase]);
  await desk.savePhrase();
  const account = await desk.node.account();
  const recover = account.recover.bind(account);
  vi.spyOn(account, "recover").mockImplementation((request) =>
    recover(request).then(() => Promise.reject(new Error("no power"))),
  );
  await failureOf(desk.recover({ phrase, oldPhrase, bringTeams: true }));
  await world.mesh.device("desk").stop();
  desk = await world.start("desk");
  expect(await desk.status()).toMatchObject({ saved: false });
  expect(await refusalOf(desk.account.signOut())).toMatch(/save-account/);
  expect(await desk.account.save({ phrase })).toEqual([]);
  expect(await desk.teamNames()).toEqual(["club: member", "flat: member"]);
  expect(await desk.status()).toMatchObject({ saved: true, warnings: [] });
});

it("can delete the account without the phrase, and an admin removes the rest", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const team = await ann.found("flat");
  await laptop.join(await team.invite());
  await phone.recover({ phrase: await laptop.savePhrase() });
  expect(await refusalOf(laptop.account.delete())).toBe("phrase-needed: give-phrase,without-phrase");
  expect(await laptop.account.delete({ withoutPhrase: true })).toMatchObject([
    { code: "keys-remain", data: { team: "flat", keys: "a recovery phrase" } },
  ]);
  await world.mesh.pass(3_000);
  expect(ann.people("flat")).toEqual(["ann"]);
  const warning = (await team.store.status()).problems!.find(({ code }) => code === "member-without-device")!;
  await team.remove(warning.advice[0]!.subject!);
  expect(ann.node.open("flat").system.recoveryKeys()).toHaveLength(1);
});

it("leaves the team to an older device, and a removal takes along what the younger one adds after its return", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const team = await ann.found("flat");
  await laptop.join(await team.invite());
  await phone.recover({ phrase: await laptop.savePhrase() });
  const { node: calls } = world.mesh.device("phone").client;
  await calls.leaveTeam({ team: "flat", withoutPhrase: true });
  await world.mesh.pass(3_000);
  expect(await laptop.teamNames()).toEqual(["flat: member"]);
  await allOf(calls.joinTeam({ token: await team.invite() }));
  await phone.account.save();
  await team.remove("laptop");
  expect(ann.people("flat")).toEqual(["ann"]);
  expect(ann.node.open("flat").system.recoveryKeys()).toHaveLength(1);
});
