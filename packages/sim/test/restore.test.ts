/** A restored node writes nothing by itself until its own earlier writes are back. Through the API, in simulated time. */
import { importExport, verifyExport } from "@lattice/api/backup";
import { say, utf8 } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import type { Person } from "../src/life/person.ts";
import { found } from "../src/life/simulate-life.ts";
import { allOf } from "../src/life/step.ts";
import { Team } from "../src/life/team.ts";

const TEAM = { store: "team" };
const MINUTE_MS = 60_000;

type File = () => AsyncIterable<Uint8Array>;

/** Ann owns `team` with the child `photos`, and has written to it. The others have the given roles. */
function scene(
  title: string,
  roles: string[],
  play: (team: Team, ...people: [Person, Person, Person]) => Promise<void>,
) {
  it(title, async () => {
    const plan = { seed: "1", roles, actions: [], untilMs: 0 };
    const team = new Team(plan, { keepsTimeline: false });
    const people = team.people as [Person, Person, Person];
    await team.finish(found(team, plan));
    await team.finish(people[0].client!.store.create({ name: "photos", parent: "team" }));
    await team.finish(put(people[0]));
    await team.finish(team.pause(3_000));
    await team.finish(play(team, ...people));
    const forks = people.flatMap(({ machine }) => machine.stores().flatMap(({ log }) => log.forks()));
    expect(forks.length).toBe(0);
  });
}

function photos({ machine }: Person) {
  return machine.node!.open("photos");
}

function put(person: Person): Promise<unknown> {
  return person.keys(photos(person).id).put({ key: utf8("k"), value: utf8("v") });
}

function revoke({ machine }: Person, member: Person): Promise<unknown> {
  return machine.node!.roles.change(machine.node!.open("team"), {
    member: member.machine.key,
    role: Role.UNSPECIFIED,
  });
}

async function exported({ client }: Person, since?: daemon.ExportHeader): Promise<File> {
  const parts = await allOf(client!.store.export({ ...TEAM, ...(since && { since }) }));
  return async function* () {
    for (const { data } of parts) yield data;
  };
}

async function restore(person: Person, ...files: File[]): Promise<void> {
  person.loseDisk();
  await person.start();
  for (const file of files) await importExport(person.client!, file());
}

async function restart(person: Person): Promise<void> {
  await person.stop();
  await person.start();
}

/** Ben revokes Cara while he has no copy of the child, so the cut there is left to Ann. She is down meanwhile. */
async function revokeWithoutChild(team: Team, ann: Person, ben: Person, cara: Person): Promise<void> {
  await ann.stop();
  await ben.client!.store.syncChildren({ ...TEAM, pattern: "none" });
  await ben.client!.store.delete({ store: "photos", force: true });
  await revoke(ben, cara);
  await team.pause(1_000);
}

function fenceAndCuts(person: Person): number[] {
  const { system } = photos(person);
  return [system.levelNow(), system.firstCuts().length];
}

for (const kind of ["full", "incremental"])
  scene(`a revocation is restored as it is (${kind})`, ["writer"], async (team, ann, ben) => {
    const first = await exported(ann);
    await put(ann);
    await revoke(ann, ben);
    const files =
      kind === "full" ? [await exported(ann)] : [first, await exported(ann, await verifyExport(first()))];
    const tip = photos(ann).ownChain.tip();
    await restore(ann, ...files);
    await team.pause(6 * MINUTE_MS);
    expect(photos(ann).history.local.tips(ann.machine.key)).toEqual([tip]);
  });

scene(
  "an interrupted restore waits for the rest, also after a restart",
  ["writer"],
  async (team, ann, ben) => {
    await revoke(ann, ben);
    const file = await exported(ann);
    await restore(ann);
    const stop = (): never => {
      throw new Error("interrupted");
    };
    await expect(importExport(ann.client!, file(), { onProgress: stop })).rejects.toThrow("interrupted");
    await team.pause(1_000);
    await restart(ann);
    await team.pause(6 * MINUTE_MS);
    expect(photos(ann).ownChain.tip().seq).toBe(0);
    await importExport(ann.client!, file());
  },
);

scene(
  "after an older export, a child waits for a member that keeps it",
  ["writer", "writer", "writer"],
  async (team, ann, ben, cara) => {
    const dan = team.people[3]!;
    await cara.client!.store.syncChildren({ ...TEAM, pattern: "none" });
    await cara.client!.store.delete({ store: "photos", force: true });
    const file = await exported(ann);
    await ben.stop();
    await put(ann);
    await revoke(ann, ben);
    await team.pause(3_000);
    const tip = photos(ann).ownChain.tip();
    await dan.stop();
    await restore(ann, file);
    await team.pause(6 * MINUTE_MS);
    expect(ann.machine.node!.open("team").roster.can(ben.machine.key, "read")).toBe(false);
    await dan.start();
    await team.pause(MINUTE_MS);
    expect(photos(ann).history.local.tips(ann.machine.key)).toEqual([tip]);
    expect(ann.machine.stores().flatMap(({ gate }) => gate.blocks())).toEqual([]);
  },
);

scene(
  "a cut that is due waits until a member has confirmed the child",
  ["admin", "writer"],
  async (team, ann, ben, cara) => {
    const file = await exported(ann);
    await revokeWithoutChild(team, ann, ben, cara);
    const news = await exported(ben);
    await ben.stop();
    await restore(ann, file, news);
    await restart(ann);
    await team.pause(6 * MINUTE_MS);
    expect(fenceAndCuts(ann)).toEqual([0, 0]);
    expect(
      ann.machine
        .node!.warnings()
        .map((each) => say(each))
        .join(),
    ).toMatch(/photos.*applies no removal.*bring \w+ online/);
    await ben.start();
    await ben.client!.store.syncChildren({ ...TEAM, pattern: "all" });
    await team.pause(2 * MINUTE_MS);
    expect(fenceAndCuts(ann)).toEqual([1, 1]);
  },
);

scene("an interrupted restore ends when a member has brought the rest", ["writer"], async (team, ann) => {
  const file = await exported(ann);
  await restore(ann);
  const stop = (): never => {
    throw new Error("interrupted");
  };
  await expect(importExport(ann.client!, file(), { onProgress: stop })).rejects.toThrow("interrupted");
  await team.pause(7 * MINUTE_MS);
  expect(ann.machine.node!.resolve("team").row.restore?.endMs).toBeDefined();
});

scene("a sole owner goes on by itself after a pause", [], async (team, ann) => {
  await restore(ann, await exported(ann));
  // Only the root is raised, as if the export had come in the middle of an upgrade.
  await ann.machine.node!.open("team").raise({ level: 1 });
  await team.pause(MINUTE_MS);
  expect(photos(ann).system.levelNow()).toBe(0);
  await team.pause(5 * MINUTE_MS);
  expect(photos(ann).system.levelNow()).toBe(1);
});

scene("the user can write at once, which ends the wait for good", ["writer"], async (_, ann, ben) => {
  await ben.stop();
  await restore(ann, await exported(ann));
  await put(ann);
  await restart(ann);
  const kinds = ann.machine.stores().map(({ gate }) => gate.check("automatic-write")?.kind);
  expect(kinds).toEqual(["restored", undefined]);
});

scene("a restored node admits a newcomer only after a sync", ["writer"], async (team, ann, ben) => {
  const { token } = await ann.client!.store.invite({ ...TEAM, role: "writer" });
  const file = await exported(ann);
  await ann.client!.node.setName({ name: "anna" });
  await team.pause(1_000);
  await ben.stop();
  await restore(ann, file);
  const guest = await team.stranger();
  await expect(allOf(guest.client!.node.join({ token }))).rejects.toThrow("cannot admit you now");
  await ben.start();
  await team.pause(5_000);
  await allOf(guest.client!.node.join({ token }));
});

scene("an old copy of the data directory lacks a child", ["writer", "writer"], async (team, ann, ben) => {
  await ann.stop();
  const image = ann.machine.disk.image();
  await ann.start();
  await ann.client!.store.create({ name: "late", parent: "team" });
  await team.pause(3_000);
  await revoke(ann, ben);
  await team.pause(3_000);
  const tip = ann.machine.node!.open("late").ownChain.tip();
  await ann.stop();
  ann.machine.disk.restore(image);
  await ann.start();
  await team.pause(2 * MINUTE_MS);
  expect(ann.machine.node!.open("late").history.local.tips(ann.machine.key)).toEqual([tip]);
});
