/** A new key restarts a stream only if a row was hidden. A value may also reach a device before its key does. */
import { expect, it } from "vitest";
import { logOf } from "../../../../../test/harness/stores/team.ts";
import type { rowsV1 } from "../../src/index.ts";
import { DELETE, INSERT } from "../replicas.ts";
import { club, firstOf, NOTES, reading, syncAll, type Member } from "./club.ts";

const NOTE = { kind: INSERT, fields: { text: "hello" } };
const table = NOTES;

/** Gets the writes to the tables, and not those to the root. */
async function pullRowsOnly(member: Member, from: Member): Promise<void> {
  await member.store.ingest(logOf(from.store).slice(1));
}

function newsIn({ isReset, added, changed, deleted }: rowsV1.ChangesEvent) {
  return { isReset, added: added.map(({ id }) => id), changed: changed.map(({ id }) => id), deleted };
}

const NO_NEWS = { isReset: false, added: [], changed: [], deleted: [] };

/** Ben has written "a", and his next value needs a new key. */
async function beforeNewKey() {
  const members = await club();
  const { ann, ben, cara } = members;
  await ben.write(NOTE);
  await ann.choose(ann, true);
  await syncAll(ann, cara);
  await cara.pull(ben);
  await ben.pull(ann);
  return members;
}

it("goes on without a gap or a reset if a key comes before its rows", async () => {
  const { ben, cara } = await club();
  const follow = reading(cara.methods.follow({ tables: [table] }));
  const totals = reading(cara.methods.followTotals({ table }));
  const feed = reading(cara.methods.changes({ table, follow: true }));
  const { position: since } = await follow();
  const { resume } = await feed();
  await totals();
  await ben.write(NOTE);
  await cara.pull(ben);

  for (const event of [await follow(), await firstOf(cara.methods.follow({ tables: [table], since }))])
    expect(event).toMatchObject({ isGap: false, changes: [{ rows: [{ id: "a" }] }] });
  expect(await totals()).toMatchObject({ isGap: false, totals: [{ count: 1 }] });
  for (const event of [await feed(), await firstOf(cara.methods.changes({ table, resume }))])
    expect(newsIn(event)).toEqual({ ...NO_NEWS, added: ["a"] });
});

it("sends a gap when the key follows its row, also if only another request has met that row", async () => {
  const { ben, cara } = await club();
  await ben.write(NOTE);
  await pullRowsOnly(cara, ben);
  expect(await cara.read()).toEqual({});
  const follow = reading(cara.methods.follow({ tables: [table] }));
  const { position: since } = await follow();
  await cara.pull(ben);
  const events = [await follow(), await firstOf(cara.methods.follow({ tables: [table], since }))];
  expect(events.map(({ isGap }) => isGap)).toEqual([true, true]);
});

it("reports a row as added when its key arrives, to a running feed and to one that resumes", async () => {
  const { ben, cara } = await beforeNewKey();
  const feed = reading(cara.methods.changes({ table, follow: true }));
  const first = await feed();
  await ben.write({ ...NOTE, id: "b" });
  await pullRowsOnly(cara, ben);
  const meanwhile = await firstOf(cara.methods.changes({ table, resume: first.resume }));
  expect(newsIn(meanwhile)).toEqual(NO_NEWS);

  await cara.pull(ben);
  expect(newsIn(await feed())).toEqual({ ...NO_NEWS, added: ["b"] });
  const resumed = await firstOf(cara.methods.changes({ table, resume: meanwhile.resume }));
  expect(newsIn(resumed)).toEqual({ ...NO_NEWS, isReset: true, added: ["b"], changed: ["a"] });
  expect(newsIn(await firstOf(cara.methods.changes({ table, resume: resumed.resume })))).toEqual(NO_NEWS);
});

it("resets a feed that has passed a hidden row", async () => {
  const { ben, cara } = await beforeNewKey();
  await ben.write({ ...NOTE, id: "b" });
  await ben.write({ kind: DELETE });
  await pullRowsOnly(cara, ben);
  const feed = reading(cara.methods.changes({ table, follow: true }));
  await feed();
  await cara.pull(ben);
  const { isReset, added, changed } = newsIn(await feed());
  expect([isReset, [...added, ...changed]]).toEqual([true, ["b"]]);
});

it("gives a newcomer the earlier rows as added, and resets the feed of a person who is removed", async () => {
  const { ann, ben, eve } = await club();
  await ben.write(NOTE);
  await eve.pull(ben);
  let { resume } = await firstOf(eve.methods.changes({ table }));
  const next = async () => {
    const event = await firstOf(eve.methods.changes({ table, resume }));
    resume = event.resume;
    return newsIn(event);
  };
  await ann.choose(eve, true);
  await syncAll(ann, ben, eve);
  expect(await next()).toEqual({ ...NO_NEWS, isReset: true });
  await ben.passKeysOn();
  await eve.pull(ben);
  expect(await next()).toEqual({ ...NO_NEWS, isReset: true, added: ["a"] });

  await ann.choose(eve, false);
  await eve.pull(ann);
  expect(await next()).toEqual({ ...NO_NEWS, isReset: true });
  await ann.choose(eve, true);
  await eve.pull(ann);
  expect(await next()).toEqual({ ...NO_NEWS, isReset: true, changed: ["a"] });
});

it("refuses a damaged cursor", async () => {
  const { ben } = await club();
  const { resume } = await firstOf(ben.methods.changes({ table }));
  for (const length of [1, 6, 12, resume.length - 1])
    await expect(firstOf(ben.methods.changes({ table, resume: resume.slice(0, length) }))).rejects.toThrow(
      "invalid cursor",
    );
});
