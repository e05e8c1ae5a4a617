/**
 * Tables that begin at a snapshot. The checks of a mesh need whole logs, so this story has an encrypted store of its own.
 *
 * Ben's copy follows checkpoints. After each event, its queries must match the naive rows of Ann's log, which is whole.
 * Bots and a reader move between the two copies.
 */
import { rebuildStore, stateTables, verifyStore } from "@lattice/kernel";
import { lockedWrites } from "@lattice/kernel/internal";
import { forgetDeleted } from "@lattice/kernel/internal/pruning";
import { equalBytes } from "@lattice/model";
import { rows, rowsV1 } from "@lattice/rows";
import { PEOPLE_LEVEL } from "@lattice/systemstore";
import type { Prng } from "../../prng.ts";
import { EventQueue, settled } from "../../scheduler.ts";
import { Violation } from "../../violation.ts";
import { methodsOf } from "../workload.ts";
import { assertNames, orphansOf, visibleRows } from "./check-parents.ts";
import { checkRows } from "./check-rows.ts";
import { CopyNews } from "./copy-news.ts";
import { admit, logOf, Member, prune, remove, wait, type Stage, type Story } from "./copy-story.ts";
import { tellNewsScenes } from "./news-scenes.ts";
import { damageSavedRows, hasSavedText, savedRows } from "./saved-columns.ts";
import { RELATIONS } from "./tables.ts";
import { FOLDERS, treeEdit } from "./tree-changes.ts";

/** An idle store has saved its columns by then. */
const SAVED_MS = 5_000;
const SECRET = "a text that is erased";

const EVENTS = {
  switches: prune,
  reloads: reload,
  kills: kill,
  rebuilds: rebuild,
  cuts: cut,
  deletes: deleteParent,
  "kills in a save": killInSave,
  damages: damageColumns,
};

export async function prunedCopy(random: Prng, count: (what: string) => void): Promise<void> {
  const queue = new EventQueue();
  const state = { isOver: false };
  const news = new CopyNews({ random: random.fork("news"), count });
  const story = tell({ queue, random, count, geneses: {}, news }).finally(() => news.stop());
  void Promise.allSettled([story]).then(() => (state.isOver = true));
  for (await settled(); !state.isOver;)
    if ((await queue.step()) === undefined) throw new Violation("stuck", "the pruned copy does not answer");
  await story;
}

async function tell(stage: Stage): Promise<void> {
  const ann = await new Member(stage, "ann").start();
  await ann.root.raise({ level: PEOPLE_LEVEL });
  const ben = await admit(stage, ann, "ben");
  const story: Story = { ...stage, ann, ben, removed: [] };
  await ben.write(12);
  await prune(story);
  // The naive rows do not know that an erasure empties the texts of deleted rows, so nobody may restore one afterwards.
  for (const [name, event] of [
    ...stage.random.shuffled(Object.entries(EVENTS)),
    ["erasures", erase] as const,
  ]) {
    if (stage.random.chance(0.7)) await wait(stage, SAVED_MS).then(() => stage.news.checkFollowers(ann, ben));
    for (const member of [ann, ben]) await member.write(3);
    if (savedRows(ben.child).length > 0) stage.count(`${name} with saved columns`);
    if (ben.child.replica.projection.cursor.isLayered === true) stage.count(`${name} of a state in place`);
    await event(story);
    await check(story);
  }
  const { problems } = await verifyStore(ben.child);
  if (problems.length > 0) throw new Violation("verify", `the pruned copy: ${problems.join("; ")}`);
  await tellNewsScenes(story);
}

async function check({ ann, ben, removed, news }: Story): Promise<void> {
  await news.visit(ann);
  await ann.pull(ben);
  await ben.pull(ann);
  const log = Array.from(ann.child.log.records({ from: 1 }), ({ intention }) => intention);
  const counting = log.filter(({ author }) => !removed.some((key) => equalBytes(key, author)));
  await checkRows(ben.child, { log, counting });
  await news.visit(ben);
}

async function erase(story: Story): Promise<void> {
  const { ann, ben, random } = story;
  await ben.pull(ann);
  await plantSecret(story);
  const visible = await visibleRows(ben.child);
  const orphans = await orphansOf(ben.child);
  if (random.chance(0.5)) await methodsOf(ben.child, rows).deleteHidden({ relations: RELATIONS });
  await forgetDeleted(ben.child);
  await prune(story, 0);
  assertNames("the rows after an erasure", (await visibleRows(ben.child)).keys(), visible.keys());
  assertNames("the orphans after an erasure", (await orphansOf(ben.child)).keys(), orphans.keys());
  const hadSecret = hasSavedText(ben.child, SECRET);
  await saveColumns(story);
  if (hadSecret || hasSavedText(ben.child, SECRET))
    throw new Violation("erasure", "a saved column has erased text");
}

/** Its row is deleted, but a saved column still has it. */
async function plantSecret(story: Story): Promise<void> {
  const methods = methodsOf(story.ben.child, rows);
  const row = { table: "issues", id: "secret" };
  await methods.insert({ ...row, fields: JSON.stringify({ secret: SECRET }), new: true });
  // Without the saved columns, the next ones have the new row.
  await rebuild(story);
  await saveColumns(story);
  await methodsOf(story.ben.child, rows).delete(row);
  if (!hasSavedText(story.ben.child, SECRET))
    throw new Violation("rows", "an idle store has saved no column");
}

async function saveColumns(story: Story): Promise<void> {
  await methodsOf(story.ben.child, rows).count({
    table: "issues",
    where: '{"secret":{"not":null}}',
    defaults: "{}",
  });
  await wait(story, SAVED_MS);
}

/** The disk keeps any number of the first transactions of the save. */
async function killInSave(story: Story): Promise<void> {
  const { ben, queue, random } = story;
  if (random.chance(0.5)) await rebuild(story);
  await check(story);
  const before = savedRows(ben.child).join();
  const untilMs = queue.nowMs + SAVED_MS;
  while (queue.nowMs < untilMs && savedRows(ben.child).join() === before) await wait(story, 2);
  ben.crash({ machine: false });
  await ben.start();
}

async function damageColumns({ ben, random }: Story): Promise<void> {
  await ben.child.close();
  await using state = ben.child.place!.openState(stateTables(ben.child.type));
  damageSavedRows(state, random);
  await state.close();
  await ben.openChild();
}

/** The naive rule trusts the marks. This checks them: a delete hides all that it has seen, and nothing else. */
async function deleteParent(story: Story): Promise<void> {
  const { ann, ben, random } = story;
  await check(story);
  const [deleter, editor] = random.chance(0.5) ? [ann, ben] : [ben, ann];
  const edits = [1, 2].map(() => treeEdit(editor.child, random, "unseen"));
  await methodsOf(editor.child, rows).write({ changes: edits });
  const id = random.pick(FOLDERS);
  const folder = { table: "folders", id };
  const methods = methodsOf(deleter.child, rows);
  // The folder may be hidden, so the upsert names no relations.
  await methods.write({ changes: [{ ...folder, kind: rowsV1.Change_Kind.UPSERT }] });
  await methods.write({ changes: [{ ...folder, kind: rowsV1.Change_Kind.DELETE }], relations: RELATIONS });
  if ([...(await orphansOf(deleter.child)).values()].includes(`folders/${id}`))
    throw new Violation("rows", `the delete of folders/${id} leaves a row that it has seen`);
  await check(story);
  const visible = await visibleRows(ben.child);
  const lost = edits.find((edit) => !visible.has(`${edit.table}/${edit.id}`));
  if (lost !== undefined) throw new Violation("rows", `${lost.table}/${lost.id} has vanished unseen`);
}

async function reload({ ben }: Story): Promise<void> {
  await ben.child.close();
  await ben.openChild();
}

/** It may hit a state that has only some parts of the snapshot. */
async function kill({ ben, queue, random }: Story): Promise<void> {
  // The calls of a dead process never return.
  if (random.chance(0.5)) void Promise.allSettled([ben.child.reproject()]);
  await new Promise<void>((resolve) => void queue.after(random.below(8), "kill", resolve));
  ben.crash({ machine: random.chance(0.3) });
  await ben.start();
}

async function rebuild({ ben, random }: Story): Promise<void> {
  await rebuildStore(ben.child.place!, random, ben.replacementOptions());
  await ben.openChild();
}

/** A removal also brings a new key, which Ben gets after the writes that need it. */
async function cut(story: Story): Promise<void> {
  const { ann, ben } = story;
  const cara = await admit(story, ann, "cara");
  await cara.write(4);
  await ann.pull(cara);
  await check(story);
  await remove(story, cara.child.author);
  await check(story);
  await ann.write(3);
  await ben.child.ingest(logOf(ann.child));
  if (Iterator.from(lockedWrites(ben.child)).some(Boolean)) story.count("late keys of a state in place");
  await story.news.visit(ben);
}
