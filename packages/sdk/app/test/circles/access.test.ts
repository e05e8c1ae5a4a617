/** What a device without a key is told, in a team on a keeper. */
import { LocalDevice } from "@lattice/handle/host";
import { equalBytes, toHex } from "@lattice/model";
import { expect, it, onTestFinished } from "vitest";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { logOf } from "../../../../../test/harness/stores/team.ts";
import { defineApp, problemOf, type Circle, type CircleAccess, type Problem } from "../../src/index.ts";
import { MESH_OPTIONS } from "../mesh-app.ts";
import { watched } from "../tracker.ts";
import { clubTables, texts } from "./club.ts";

function meshApps() {
  const mesh = new Mesh(MESH_OPTIONS);
  onTestFinished(() => mesh[Symbol.asyncDispose]());
  async function appOf(name: string) {
    const node = await mesh.node(name);
    await node.setName(name);
    const device = new LocalDevice({
      start: async () => ({ node, close: async () => undefined }),
      erase: () => undefined,
    });
    return defineApp(clubTables).on({ device });
  }
  return { mesh, appOf };
}

/** Only Ben is on the board, and has written a note. */
async function benHasWritten({ hasPhrase }: { hasPhrase: boolean }) {
  const { mesh, appOf } = meshApps();
  const keeper = mesh.keeper();
  keeper.start();
  const ann = await (await appOf("ann")).create({ name: "club", token: keeper.token() });
  const bensApp = await appOf("ben");
  const phrase = await bensApp.newPhrase();
  const ben = await bensApp.join(await ann.invite(), hasPhrase ? { phrase } : {});
  await ann.circle("board").add("ben");
  await ann.confirmed();
  await ben.synced();
  await ben.circle("board").tables.notes.insert({ text: "Agenda" });
  await mesh.pass(5_000);

  const accessWhen = async ({ access }: Pick<Circle, "access">, text: RegExp): Promise<CircleAccess> => {
    const { now } = await watched(access);
    await mesh.until(() => text.test(now().text));
    return now();
  };
  const others = ["ann", "keeper", "phone"].map((name) => ({ self: mesh.signer(name).publicKey }));
  const benAndOthers = [mesh.device("ben").node, ...others] as const;
  const takeBenOffline = (): void => mesh.cut(...benAndOthers);
  return { mesh, appOf, ann, ben, phrase, accessWhen, benAndOthers, takeBenOffline };
}

function strandedIn(warnings: readonly Problem[]): Problem[] {
  return warnings.filter(({ code }) => code === "circle-stranded");
}

it("names the person to wait for, and shows the rows when their key arrives", async () => {
  const { mesh, ann, accessWhen, benAndOthers, takeBenOffline } = await benHasWritten({ hasPhrase: false });
  takeBenOffline();
  const status = await watched(ann.status);
  const locked = () => status.now().problems.filter(({ code }) => code === "circle-locked");
  const board = ann.circle("board");
  await board.add("ann");

  await mesh.until(() => locked().length > 0);
  expect(locked()).toMatchObject([{ data: { id: board.id, circle: "board" } }]);
  expect(await accessWhen(board, /locked/)).toMatchObject({
    state: "waiting",
    waitsFor: [{ person: { name: "ben" }, isPhrase: false, isInside: true }],
    text: "Some entries are locked: wait until ben is online.",
  });
  const notes = await watched(board.tables.notes.query());
  await board.tables.notes.insert({ text: "Mine" });
  expect(texts(notes.now())).toEqual(["Mine"]);

  mesh.heal(...benAndOthers);
  await mesh.until(() => notes.now().length === 2);
  expect((await accessWhen(board, /^$/)).state).toBe("open");
  expect(locked()).toEqual([]);
});

it("keeps a watched access ready, and never calls a locked circle open", async () => {
  const { ann, accessWhen, takeBenOffline } = await benHasWritten({ hasPhrase: false });
  takeBenOffline();
  const board = ann.circle("board");
  const { seen } = await watched(board.access);

  await board.add("ann");
  await accessWhen(board, /locked/);

  expect(seen.map(({ isReady, value }) => [isReady, value.state])).toEqual([[true, "waiting"]]);
});

it("counts a row in the child and its key in the root, and confirms both", async () => {
  const { mesh, ben, ann, benAndOthers, takeBenOffline } = await benHasWritten({ hasPhrase: false });
  const status = await watched(ben.status);
  expect(ben.tablesStore.id).not.toBe(ben.store.id);
  takeBenOffline();
  await ben.circleWith(["ann"]).tables.notes.insert({ text: "Hello" });
  let isConfirmed = false;
  void ben.confirmed().then(() => (isConfirmed = true));
  await mesh.pass(5_000);
  expect([isConfirmed, status.now().isSaved, status.now().unconfirmedCount]).toEqual([false, false, 2]);

  mesh.heal(...benAndOthers);
  await mesh.until(() => isConfirmed);
  takeBenOffline();
  const notes = await watched(ann.circleWith(["ben"]).tables.notes.query());
  await mesh.until(() => texts(notes.now()).includes("Hello"));
});

it("says that an admin must add the holder again, and then that the rows are lost", async () => {
  const { ann, accessWhen, takeBenOffline } = await benHasWritten({ hasPhrase: false });
  takeBenOffline();
  const board = ann.circle("board");
  await board.add("ann");
  expect(await board.remove("ben", { force: true })).toMatchObject([
    { text: expect.stringMatching(/add ben again/) },
  ]);
  expect((await accessWhen(board, /an admin must add ben/)).state).toBe("waiting");

  await ann.remove("ben", { force: true });
  expect(await accessWhen(board, /lost/)).toMatchObject({ state: "lost", waitsFor: [] });
  expect((await watched(ann.status)).now().problems.map(({ code }) => code)).not.toContain("circle-locked");
  await board.clear();
  expect((await accessWhen(board, /^$/)).state).toBe("open");
});

it("also names the phrase of a person whose device stays away", async () => {
  const { ann, accessWhen, takeBenOffline } = await benHasWritten({ hasPhrase: true });
  takeBenOffline();
  await ann.circle("board").add("ann");
  expect((await accessWhen(ann.circle("board"), /locked/)).text).toBe(
    "Some entries are locked: wait until ben is online, or ask ben to enter their recovery phrase (or an earlier one).",
  );
});

it("warns of the removal of the only holder, until the advice is followed", async () => {
  const { mesh, ann, benAndOthers, takeBenOffline } = await benHasWritten({ hasPhrase: true });
  const warnings = async () => strandedIn(await ann.remove("ben", { dryRun: true }));
  const warning = {
    data: { team: "club", member: "ben", circle: "board" },
    text: 'only ben can open some rows of the circle "board": to keep them, first make sure that ben and another person are in it, and let ben open it while online',
  };
  takeBenOffline();
  expect(await warnings()).toMatchObject([warning]);
  expect(strandedIn(await ann.setRole("ben", "reader", { dryRun: true }))).toEqual([]);
  await ann.circle("board").add("ann");
  expect(await warnings()).toMatchObject([warning]);
  expect(strandedIn(await ann.circle("board").remove("ben", { force: true }))).toMatchObject([
    { data: warning.data },
  ]);
  expect(await warnings()).toMatchObject([warning]);

  await ann.circle("board").add("ben");
  mesh.heal(...benAndOthers);
  const notes = await watched(ann.circle("board").tables.notes.query());
  await mesh.until(() => notes.now().length === 1);
  expect(await warnings()).toEqual([]);
  expect(await ann.circle("board").remove("ben")).toEqual([]);
  await ann.remove("ben");
});

it.each([true, false])(
  "refuses each call that takes the only holder out, who has a phrase: %s",
  async (hasPhrase) => {
    const { mesh, ann, ben, phrase } = await benHasWritten({ hasPhrase });
    const given = hasPhrase ? { phrase } : {};
    const ofPerson = [
      () => ann.remove("ben"),
      () => ann.circle("board").remove("ben"),
      () => ben.leave(given),
      () => ben.store.leave({ person: true, ...given }),
    ];
    const ofDevice = [
      () => ann.removeDevice(toHex(mesh.device("ben").self)),
      () => ben.store.leave(),
      () => ben.signOut(),
    ];
    for (const call of hasPhrase ? ofPerson : [...ofPerson, ...ofDevice])
      expect(await call().then(() => undefined, problemOf)).toMatchObject({
        code: "circle-stranded",
        data: { team: "club", member: "ben", circle: "board" },
        advice: [{ kind: "force" }],
      });

    await ann.circle("board").add("ann");
    const notes = await watched(ann.circle("board").tables.notes.query());
    await mesh.until(() => notes.now().length === 1);
  },
);

it.each([true, false])(
  "warns of the last device with a key unless a phrase has it: %s",
  async (hasPhrase) => {
    const { mesh, appOf, ann, ben, takeBenOffline } = await benHasWritten({ hasPhrase });
    const invite = await ben.addDevice();
    await ben.confirmed();
    takeBenOffline();
    await (await (await appOf("phone")).join(invite)).confirmed();
    const keyOf = (name: string): string => toHex(mesh.device(name).self);
    const warnings = await ann.removeDevice(keyOf("ben"), { dryRun: true, keep: [keyOf("phone")] });
    expect(strandedIn(warnings).map(({ text }) => text)).toEqual(
      hasPhrase
        ? []
        : [
            'only ben can open some rows of the circle "board": to keep them, first let ben open it while online',
          ],
    );
  },
);

it("does not count on a device that has signed out", async () => {
  const { mesh, appOf, ann, ben } = await benHasWritten({ hasPhrase: false });
  const phone = await (await appOf("phone")).join(await ben.addDevice());
  await mesh.pass(5_000);
  await phone.signOut();
  await mesh.pass(5_000);

  const calls = [
    () => ann.removeDevice(toHex(mesh.device("ben").self)),
    () => ben.store.leave(),
    () => ben.signOut(),
  ];
  for (const call of calls)
    expect(await call().then(() => undefined, problemOf)).toMatchObject({ code: "circle-stranded" });
});

it.each(["removed", "left"])(
  "warns of a holder who is %s, and a readmission brings the rows back",
  async (how) => {
    const { mesh, appOf, ann, ben, phrase, accessWhen } = await benHasWritten({ hasPhrase: true });
    const link = await ann.link();
    const warnings =
      how === "left"
        ? await ben.leave({ phrase, force: true })
        : (await ann.store.operations.revoke({ member: "ben", force: true })).warnings;
    expect(strandedIn(warnings).map(({ text }) => text)).toEqual([
      'only ben can open some rows of the circle "board": to get them back, an admin must readmit ben and add them to the circle again',
    ]);
    const board = ann.circle("board");
    await board.add("ann");
    expect((await accessWhen(board, /lost/)).text).toMatch(/readmit them and add them to this circle again/);

    await ann.readmit("ben");
    await board.add("ben");
    await ann.confirmed();
    await (await appOf("phone")).join(link, { phrase });
    const notes = await watched(board.tables.notes.query());
    await mesh.until(() => texts(notes.now()).includes("Agenda"));
  },
);

it("does not warn a person who leaves after another has got the keys", async () => {
  const { ann, ben, phrase } = await benHasWritten({ hasPhrase: true });
  await ann.circle("board").add("ann");
  await ann.confirmed();
  expect(strandedIn(await ben.leave({ phrase }))).toEqual([]);
});

it("waits for the writer of a value that has come without its key", async () => {
  const { mesh, ann, ben, accessWhen, takeBenOffline } = await benHasWritten({ hasPhrase: false });
  const chat = ann.circleWith(["ben"]);
  const notes = await watched(chat.tables.notes.query());
  await watched(chat.access);
  takeBenOffline();
  await ben.circleWith(["ann"]).tables.notes.insert({ text: "Hello" });

  const [own, bens] = ["ann", "ben"].map((name) => mesh.device(name).machine.stores());
  for (const child of bens!.filter(({ parent }) => parent !== undefined))
    await own!.find(({ id }) => equalBytes(id, child.id))?.ingest(logOf(child).slice(1));
  expect(await accessWhen(chat, /locked/)).toMatchObject({
    state: "waiting",
    text: "Some entries are locked: wait until ben is online.",
  });
  expect(notes.now()).toEqual([]);
});

it("asks a new device for the phrase, which opens the past", async () => {
  const { appOf, ben, phrase, accessWhen, takeBenOffline } = await benHasWritten({ hasPhrase: true });
  const invite = await ben.addDevice();
  await ben.confirmed();
  takeBenOffline();
  const app = await appOf("phone");
  const phone = await app.join(invite);
  const board = phone.circle("board");
  const notes = await watched(board.tables.notes.query());
  await accessWhen(
    board,
    /enter your recovery phrase \(or an earlier one\), or wait until your device "ben" is/,
  );

  await expect(phone.unlockCircles({ phrase: await app.newPhrase() })).rejects.toThrow(/never been your/);
  expect(await phone.unlockCircles({ phrase })).toEqual([]);

  expect([texts(notes.now()), (await board.access.ready()).state]).toEqual([["Agenda"], "open"]);
});
