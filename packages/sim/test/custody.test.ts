/** Who holds a store, its children and its files: one scene for each promise, through the API and in simulated time. */
import { downloadFile, uploadFile, type LatticeClient } from "@lattice/api";
import { importExport, verifyExport } from "@lattice/api/backup";
import { equalBytes, hlcToMs, toHex, utf8, type FileRef } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { disconnect } from "../src/life/mishaps.ts";
import type { Person } from "../src/life/person.ts";
import { found } from "../src/life/simulate-life.ts";
import { allOf, rootOf } from "../src/life/step.ts";
import { Team } from "../src/life/team.ts";

const [TEAM, PHOTOS] = [{ store: "team" }, { store: "photos" }];
const DAY_MS = 24 * 3_600_000;

/** Ann owns `team` with the child `photos`. Ben and Cara are writers. */
function scene(
  title: string,
  play: (team: Team, ...people: [Person, Person, Person]) => Promise<void>,
  count = 2,
) {
  it(title, async () => {
    const plan = { seed: "1", roles: ["writer", "writer"].slice(0, count - 1), actions: [], untilMs: 0 };
    const team = new Team(plan, { keepsTimeline: false });
    await team.finish(found(team, plan));
    await team.finish(of(team.people[0]!).create({ name: "photos", parent: "team" }));
    await team.finish(team.pause(3_000));
    expect(team.people.map(({ machine }) => machine.stores().length)).toEqual(team.people.map(() => 2));
    await team.finish(play(team, ...(team.people as [Person, Person, Person])));
  });
}

function of({ client }: Person): LatticeClient["store"] {
  return client!.store;
}

function keys(person: Person, name = "photos") {
  return person.keys(person.machine.node!.resolve(name).row.id);
}

async function put(person: Person, key: string, store = "photos"): Promise<void> {
  await keys(person, store).put({ key: utf8(key), value: utf8("v") });
}

async function putFile(person: Person, key: string, store = "photos"): Promise<FileRef> {
  const file = await uploadFile(person.client!, { store, content: [utf8(`content of ${key}`)] });
  await keys(person, store).put({ key: utf8(key), file });
  return file;
}

async function read({ client }: Person, file: FileRef, store = "photos"): Promise<string> {
  return Buffer.concat(await allOf(downloadFile(client!, { store, file }))).toString();
}

async function deletePhotos(person: Person, force = false): Promise<void> {
  await of(person).syncChildren({ ...TEAM, pattern: "none" });
  await of(person).delete({ ...PHOTOS, force });
}

async function copies(person: Person, about = TEAM) {
  return (await of(person).status(about)).receipts!;
}

function wait(person: Person, about: object, members = ["2"]) {
  return of(person).wait({ ...about, members, timeoutMs: 5_000n });
}

function goOffline(team: Team, person: Person): Promise<void> {
  disconnect({ team, person, store: rootOf(team), pick: 0, insists: false });
  return team.pause(15_000);
}

function revoke(admin: Person, member: Person, more = {}) {
  return of(admin).revoke({ ...TEAM, member: toHex(member.machine.key), ...more });
}

async function exported(person: Person, since?: Awaited<ReturnType<typeof verifyExport>>) {
  const parts = await allOf(of(person).export({ ...TEAM, ...(since && { since }) }));
  return async function* file() {
    for (const { data } of parts) yield data;
  };
}

async function passDays(team: Team, count: number): Promise<void> {
  await Promise.all(team.people.map((person) => person.stop()));
  team.skipTime(count * DAY_MS);
  await Promise.all(team.people.map((person) => person.start()));
  await team.pause(20_000);
}

describe("deleting a copy", () => {
  scene("withdraws its receipt, and the last copy stays", async (_, ann, ben) => {
    await put(ann, "a");
    await wait(ann, PHOTOS);
    await deletePhotos(ben);
    await expect(wait(ann, PHOTOS)).rejects.toThrow("held by 1 of 2: ben does not keep this store;");
    await expect(deletePhotos(ann)).rejects.toThrow(
      'some writes in "team/photos" may exist only on this node',
    );
    await deletePhotos(ann, true);
  });

  scene("leaves a node with the duty for the writes of the member that has deleted", async (_, ann, ben) => {
    await put(ann, "a");
    await deletePhotos(ann);
    expect(await copies(ben)).toMatchObject({
      summary: "2 writes exist only on this node",
      unconfirmedCount: 2n,
    });
    await expect(wait(ben, TEAM)).rejects.toThrow('the writes in "team/photos" are held by 1 of 2');
  });

  scene("does not trust the receipt of a member that is offline", async (team, ann, ben) => {
    await put(ann, "a");
    await wait(ann, PHOTOS);
    await goOffline(team, ben);
    await expect(deletePhotos(ann)).rejects.toThrow("may exist only on this node");
  });

  scene("on two nodes at once leaves one, which counts as a holder again", async (team, ann, ben) => {
    await put(ann, "a");
    await wait(ann, PHOTOS);
    const results = await Promise.allSettled([ann, ben].map((person) => deletePhotos(person)));
    expect(results.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    await team.pause(100);
    expect((await wait(ann, PHOTOS)).holders).toHaveLength(2);
  });

  scene("is noticed by a member that was offline, also after its restart", async (team, ann, ben) => {
    await put(ann, "a");
    await wait(ann, PHOTOS);
    await ann.stop();
    await deletePhotos(ben, true);
    await ann.start();
    await team.pause(1_000);
    await Promise.all([ann.stop(), ben.stop()]);
    await ann.start();
    expect((await copies(ann, PHOTOS)).members).toMatchObject([{ absent: true, live: false }]);
  });

  scene(
    "tells the last holder of earlier withdrawals",
    async (_, ann, ben, cara) => {
      await put(ann, "a");
      await wait(ann, PHOTOS, ["all"]);
      await ann.stop();
      await deletePhotos(ben);
      await ben.stop();
      await ann.start();
      await deletePhotos(cara);
      expect((await copies(ann)).summary).toBe("2 writes exist only on this node");
    },
    3,
  );
});

describe("leaving", () => {
  scene("waits for a holder of a child that only this node keeps, and says so", async (team, ann, ben) => {
    await put(ann, "a");
    await deletePhotos(ann);
    await of(ben).leave(TEAM);
    expect((await of(ben).resolve(TEAM)).statusText).toContain('has taken some writes in "team/photos"');
    await expect(of(ben).delete(TEAM)).rejects.toThrow('some writes in "team/photos"');
    await of(ann).syncChildren({ ...TEAM, pattern: "all" });
    await team.pause(20_000);
    expect(await copies(ben)).toMatchObject({ summary: "the members have all your writes", members: [] });
    await passDays(team, 31);
    expect((await of(ben).list({})).stores).toEqual([]);
    expect((await keys(ann).count({})).count).toBe(1n);
  });

  scene("keeps the copy for good if the node was removed before the handover", async (team, ann, ben) => {
    await goOffline(team, ben);
    await of(ben).leave(TEAM);
    await revoke(ann, ben);
    team.network.healAll();
    await team.pause(90_000);
    await passDays(team, 31);
    expect((await of(ben).resolve(TEAM)).statusText).toContain("its copy stays");
  });
});

describe("the status and the wait of a root", () => {
  scene("cover the writes and files of its children", async (team, ann, ben) => {
    await goOffline(team, ben);
    await putFile(ann, "cat");
    expect(await copies(ann)).toMatchObject({
      summary: "1 write exists only on this node; 1 file may exist only on this node",
      children: [{ path: "team/photos" }],
    });
    await expect(wait(ann, TEAM)).rejects.toThrow('in "team/photos"');
    expect((await wait(ann, { ...TEAM, oneWrite: true })).holders).toHaveLength(2);
    team.network.healAll();
    await wait(ann, TEAM);
    expect(await of(ben).listFiles(PHOTOS)).toMatchObject({ hereCount: 1 });
  });

  scene(
    "count the copies of a file that already has a second one",
    async (_, ann, _ben, cara) => {
      await putFile(ann, "cat");
      await wait(ann, TEAM, ["ben"]);
      await wait(ann, TEAM, ["3"]);
      expect(await of(cara).listFiles(PHOTOS)).toMatchObject({ hereCount: 1 });
    },
    3,
  );

  scene("say that a member is online without a child, and blame nothing else", async (team, ann, ben) => {
    await deletePhotos(ben);
    await team.pause(1_000);
    expect((await copies(ann, PHOTOS)).members).toMatchObject([
      { summary: "does not keep this store", live: true },
    ]);
    expect((await copies(ann)).members).toMatchObject([{ summary: 'does not keep "team/photos"' }]);
    const [{ route, steps } = undefined!] = (await of(ann).why(PHOTOS)).members;
    expect([route, steps.map(({ check, verdict }) => `${check} ${verdict}`)]).toEqual([
      "online, without this store",
      ["dial ok", "frontier warning"],
    ]);
  });

  scene("tell the sender at once if the member has no room", async (team, ann, ben) => {
    ben.blobs.isTight = true;
    await putFile(ann, "cat");
    const startMs = team.queue.nowMs;
    await expect(wait(ann, PHOTOS, ["ben"])).rejects.toThrow("there is no room for them on ben");
    expect([team.queue.nowMs - startMs < 2_000, (await of(ben).listFiles(PHOTOS)).storedSize]).toEqual([
      true,
      0n,
    ]);
  });
});

describe("verifying a root", () => {
  scene("finds that a child has lost its files, and fetches them again", async (team, ann, ben) => {
    await putFile(ann, "cat");
    await wait(ann, TEAM);
    await Promise.all([ann.stop(), ben.stop()]);
    await ann.start();
    const { id } = ann.machine.node!.resolve("photos").row;
    await ann.stop();
    ann.blobs.of(id).clear();
    await ann.start();
    expect((await of(ann).verify(TEAM)).problems).toEqual([
      expect.stringContaining('1 file in "team/photos" (cat): damaged or missing'),
    ]);
    expect((await copies(ann)).lostFileCount).toBe(1);
    await ben.start();
    await team.pause(5_000);
    expect(await of(ann).verify(TEAM)).toMatchObject({ problems: [], childCount: 1, fileCount: 1 });
  });
});

describe("removing a member", () => {
  scene("names the files that only it holds, and fetches them first", async (team, ann, ben) => {
    const file = await putFile(ben, "cat");
    await team.pause(100);
    const atRisk = ['1 file in "team/photos" (cat)'];
    expect(await revoke(ann, ben, { dryRun: true })).toMatchObject({ atRisk });
    expect((await of(ann).listFiles(PHOTOS)).hereCount).toBe(0);
    expect(await revoke(ann, ben)).toMatchObject({ atRisk, roleTo: "" });
    expect(await read(ann, file)).toBe("content of cat");
  });

  scene("needs force if it cannot fetch them", async (team, ann, ben) => {
    await putFile(ben, "cat");
    await team.pause(100);
    await ben.stop();
    await expect(revoke(ann, ben)).rejects.toThrow('only ben may hold 1 file in "team/photos" (cat)');
    expect((await of(ann).listPeers(TEAM)).former).toEqual([]);
    expect(await revoke(ann, ben, { force: true })).toMatchObject({ roleTo: "" });
  });

  scene("fetches a child that only it keeps", async (_, ann, ben) => {
    await deletePhotos(ann);
    const file = await putFile(ben, "cat");
    expect((await revoke(ann, ben)).atRisk).toContain('the store "team/photos"');
    expect(await read(ann, file)).toBe("content of cat");
  });

  scene(
    "does not keep a child that another member holds",
    async (_, ann, ben) => {
      await put(ben, "a");
      await deletePhotos(ann);
      expect((await revoke(ann, ben)).atRisk).toEqual([]);
      expect((await of(ann).list({})).stores).toHaveLength(1);
    },
    3,
  );

  scene(
    "does not take an empty copy of a child for the real one",
    async (team, ann, ben, cara) => {
      await deletePhotos(cara);
      await put(ann, "a");
      await deletePhotos(ann);
      await ben.stop();
      await of(cara).syncChildren({ ...TEAM, pattern: "all" });
      await team.pause(1_000);
      await expect(revoke(ann, ben)).rejects.toThrow('only ben may hold the store "team/photos"');
      expect((await verifyExport((await exported(cara))())).missing).toEqual([
        expect.stringContaining("team/photos"),
      ]);
    },
    3,
  );

  scene(
    "first gets the writes that others have handed over to it",
    async (_, ann, ben, cara) => {
      await ann.stop();
      await put(cara, "a");
      await deletePhotos(cara);
      await ann.start();
      await revoke(ann, ben);
      expect((await keys(ann).count({})).count).toBe(1n);
    },
    3,
  );

  scene(
    "relies neither on a damaged copy nor on a member that is removed at the same time",
    async (team, ann, ben, cara) => {
      const files = [await putFile(ben, "cat"), await putFile(ben, "dog")];
      await wait(ben, PHOTOS, ["cara"]);
      cara.blobs
        .of(cara.machine.node!.resolve("photos").row.id)
        .set(toHex(files[0]!.hash), new Uint8Array(54));
      await team.pause(100);
      await Promise.all([revoke(ann, ben), revoke(ann, cara)]);
      expect(await Promise.all(files.map((file) => read(ann, file)))).toEqual([
        "content of cat",
        "content of dog",
      ]);
    },
    3,
  );

  scene("tells it after a readmission that its work was cut", async (team, ann, ben) => {
    await goOffline(team, ben);
    await put(ben, "a");
    await put(ben, "b");
    await revoke(ann, ben);
    await of(ann).readmit({ ...TEAM, member: "ben" });
    team.network.healAll();
    await team.pause(90_000);
    const warning = expect.stringContaining('a revocation has cut 2 writes of this node in "team/photos"');
    expect((await of(ben).status(TEAM)).warnings).toEqual([warning]);
    for (const key of ["c", "d"]) await put(ben, key);
    expect((await of(ben).status(TEAM)).warnings).toEqual([]);
    expect((await ben.client!.node.getStatus({})).warnings).toEqual([warning]);
    await passDays(team, 8);
    expect((await ben.client!.node.getStatus({})).warnings).toEqual([]);
  });
});

describe("files", () => {
  scene("are allowed in a new child without dating its next writes ahead", async (_, ann) => {
    await of(ann).create({ name: "scans", parent: "team" });
    await put(ann, "a", "scans");
    const [latest] = (await of(ann).history({ store: "scans", limit: 1 })).intentions;
    expect((await of(ann).status({ store: "scans" })).schema).toBe(2);
    expect(hlcToMs(latest!.timestamp)).toBeLessThanOrEqual(ann.machine.clock!.now());
  });

  scene("work for a writer in a new child while no admin is online", async (team, ann, ben) => {
    await of(ann).create({ name: "scans", parent: "photos" });
    await team.pause(100);
    await ann.stop();
    for (const store of ["team", "photos", "scans"])
      expect(await read(ben, await putFile(ben, "a", store), store)).toBe("content of a");
  });

  scene("are always fetched below a root that says so, also in later children", async (team, ann, ben) => {
    await of(ben).setFileFetching({ ...TEAM, fetch: "always" });
    await ben.stop();
    await of(ann).create({ name: "scans", parent: "photos" });
    for (const store of ["photos", "scans"]) await putFile(ann, "a", store);
    await ben.start();
    await team.pause(5_000);
    for (const store of ["photos", "scans"])
      expect(await of(ben).listFiles({ store })).toMatchObject({ fetch: "always", hereCount: 1 });
    await expect(of(ben).dropFiles(PHOTOS)).rejects.toThrow("fetch on demand instead");
  });
});

describe("an export", () => {
  scene("names the children and files that it lacks, and the import repeats that", async (team, ann, ben) => {
    await putFile(ben, "cat", "team");
    await deletePhotos(ann);
    await ben.stop();
    const file = await exported(ann);
    const { missing } = await verifyExport(file());
    expect(missing).toEqual([
      'the store "team/photos", which is not on the exporting node',
      'the content of 1 file in "team" (cat), which no member online has',
    ]);
    const { warnings } = await importExport((await team.stranger()).client!, file());
    expect(warnings.slice(0, 2)).toEqual(missing.map((text) => `the export lacks ${text}`));
  });

  scene("that continues another one names the files of a link that was left out", async (team, ann, ben) => {
    await putFile(ben, "cat");
    await team.pause(100);
    await ben.stop();
    const first = await exported(ann);
    await ben.start();
    await team.pause(5_000);
    const second = await exported(ann, await verifyExport(first()));
    const third = await exported(ann, await verifyExport(second()));
    const { client } = await team.stranger();
    await importExport(client!, first());
    expect((await importExport(client!, third())).warnings[0]).toContain(
      'lacks 1 file in "team/photos" (cat)',
    );
  });

  scene("restores a child on a node that does not want it", async (_, ann, ben) => {
    await put(ann, "a");
    await deletePhotos(ben);
    await importExport(ben.client!, (await exported(ann))());
    expect((await keys(ben).count({})).count).toBe(1n);
  });

  scene(
    "restores the other children if one has been destroyed since, with those below it",
    async (team, ann) => {
      for (const [name, parent] of [
        ["scans", "photos"],
        ["notes", "team"],
      ])
        await of(ann).create({ name: name!, parent: parent! });
      for (const store of ["photos", "scans", "notes"]) await put(ann, "a", store);
      const before = await exported(ann);
      const { id } = (await of(ann).destroy(PHOTOS)).store!;
      const after = await exported(ann);
      expect(await verifyExport(after())).toMatchObject({
        missing: [],
        stores: [{ name: "team" }, { name: "notes" }],
      });
      const guest = await team.stranger();
      await importExport(guest.client!, after());
      if ((await of(guest).list({})).stores.some((store) => equalBytes(store.id, id)))
        await of(guest).delete(PHOTOS);
      expect((await importExport(guest.client!, before())).warnings).toContain(
        '"scans" is destroyed, so it is left out',
      );
      expect((await keys(guest, "notes").count({})).count).toBe(1n);
    },
  );
});
