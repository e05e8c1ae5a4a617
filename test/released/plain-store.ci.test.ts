/** The previous release makes a plain store of level 0, and its members update one at a time. */
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  expectRefusal,
  expectVerified,
  IN_PROCESS,
  SharedStore,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { nodeOf } from "./teams/kept-team.ts";

const notesAt = (node: Daemon): SharedStore => new SharedStore(node, "notes");
const journalAt = (node: Daemon): SharedStore => new SharedStore(node, "journal");

it("a plain store syncs between both releases, before and after its admin's update migrates it", async () => {
  const [oldAnn, ben, oldCara, eve] = await Promise.all([
    nodeOf("previous"),
    nodeOf("previous"),
    nodeOf("previous"),
    nodeOf("today"),
  ]);
  await ben.answer("node", "set-name", "ben");
  await oldAnn.answer("store", "create", "notes", "--root");
  await notesAt(oldAnn).answer("store create journal");
  for (const guest of [ben, oldCara]) await notesAt(oldAnn).admit(notesAt(guest));
  const refused = await eve.run(["team", "join", await notesAt(oldAnn).answer("peer invite")]);
  expect(refused).toMatchObject({ code: 1, err: expect.stringContaining("from an updated device") });
  const cara = await updated(oldCara);
  await expectToShare("before", ben, cara);
  await expectFileToArrive("photo", cara, ben);

  const ann = await updated(oldAnn);
  for (const storeAt of [notesAt, journalAt]) await storeAt(ben).shows("--json store status", /"level": ?4/);
  await expectToShare("after", ann, ben);
  await expectFileToArrive("reply", ben, cara);

  const dan = await nodeOf("previous");
  await notesAt(ann).admit(notesAt(dan), "admin");
  await notesAt(ann).answer("peer revoke ben --yes");
  // A member that has not heard of the removal would pass later writes on.
  for (const node of [cara, dan]) await notesAt(node).shows("peer list", /former members:[^]*ben/);
  await expectToShare("later", cara, dan);
  await until(async () => expectRefusal(await notesAt(ben).run("store sync"), "has removed this node"));
  expect(await journalAt(ben).run("get later-0")).toMatchObject({ code: 1, out: "" });
  await notesAt(dan).admit(notesAt(eve));
  await journalAt(eve).shows("count", /^6$/);
  for (const storeAt of [notesAt, journalAt])
    await until(async () => expect(await storeAt(dan).digest()).toBe(await storeAt(ann).digest()));
  await expectVerified(ann);
});

async function updated(old: Daemon): Promise<Daemon> {
  await old.stop();
  return await startNode({ ...IN_PROCESS, directory: old.dataDirectory });
}

/** Each of the two writes a key to the child store, and reads that of the other. */
async function expectToShare(key: string, ...pair: readonly [Daemon, Daemon]): Promise<void> {
  for (const [at, node] of pair.entries())
    await until(() => journalAt(node).answer(`put ${key}-${at} shared`));
  for (const [at, node] of pair.entries()) await journalAt(node).shows(`get ${key}-${1 - at}`, /^shared$/);
}

async function expectFileToArrive(key: string, from: Daemon, to: Daemon): Promise<void> {
  const folder = temporaryDirectory();
  const content = randomBytes(600_000);
  writeFileSync(join(folder, "sent"), content);
  await until(() => notesAt(from).answer(`put ${key} @${join(folder, "sent")}`));
  await until(() => notesAt(to).answer(`get ${key} --output ${join(folder, "received")}`));
  expect(readFileSync(join(folder, "received")).equals(content)).toBe(true);
}
