import { logIndex, NOBODY, term, type PersistentChange } from "@lattice/raft";
import { MemoryRaftStorage } from "@lattice/raft/testing";
import { expect, it } from "vitest";
import { WriteQueue } from "../src/disk/write-queue.ts";

const NOTHING: PersistentChange = { hardState: undefined, entries: [], chunks: [], install: undefined };
const SNAPSHOT = {
  index: logIndex(9),
  term: term(2),
  membership: { voters: [], outgoing: [], learners: [], learnersNext: [] },
  sizeBytes: 3,
  checksum: 4,
};

/** A queue that records its steps. */
function queue(fails?: string) {
  const told: string[] = [];
  const step = (name: string) => async () => {
    await Promise.resolve();
    told.push(name);
    if (name === fails) throw new Error(`${name} failed`);
  };
  const log = new MemoryRaftStorage({ disk: step("log") });
  const steps = { keep: step("keep"), stage: step("stage"), adopt: step("adopt") };
  const over = Promise.withResolvers<void>();
  const writes = new WriteQueue({
    log,
    steps,
    persisted: (writeId) => told.push(`persisted ${writeId}`),
    failed: (error) => {
      told.push((error as Error).message);
      over.resolve();
    },
  });
  writes.addTask(async () => {});
  return { told, writes, log, over: over.promise };
}

function stateOf(inTerm: number): PersistentChange {
  return { ...NOTHING, hardState: { term: term(inTerm), vote: NOBODY, commit: logIndex(0) } };
}

it("waiting changes share a write, and a snapshot is installed in order", async () => {
  const { told, writes, log } = queue();
  writes.add(1, stateOf(1));
  writes.add(2, stateOf(2));
  const chunk = { snapshot: SNAPSHOT, offset: 0, data: new Uint8Array(3) };
  writes.add(3, { ...stateOf(3), chunks: [chunk], install: SNAPSHOT });
  writes.add(4, stateOf(4));
  const ended = Promise.withResolvers<void>();
  writes.addTask(async () => ended.resolve());
  await ended.promise;
  expect(told).toEqual([
    "log",
    "persisted 2",
    "keep",
    "stage",
    "log",
    "adopt",
    "persisted 3",
    "log",
    "persisted 4",
  ]);
  expect(log.latest.hardState.term).toBe(4);
  // The snapshot's file is not kept.
  expect(log.latest.snapshot).toEqual({ ...SNAPSHOT, sizeBytes: 0, checksum: 0 });
});

it.each(["keep", "stage", "adopt"])("after %s fails, nothing more is written", async (step) => {
  const { told, writes, over } = queue(step);
  const chunk = { snapshot: SNAPSHOT, offset: 0, data: new Uint8Array(3) };
  writes.add(1, { ...stateOf(1), chunks: [chunk], install: SNAPSHOT });
  writes.add(2, stateOf(2));
  await over;
  writes.add(3, stateOf(3));
  await writes.end();
  expect(told.at(-1)).toBe(`${step} failed`);
  expect(told.filter((line) => line.startsWith("persisted"))).toEqual([]);
});

it("end waits for the current write without reporting it", async () => {
  const { told, writes } = queue();
  writes.add(1, stateOf(1));
  await Promise.resolve();
  await Promise.resolve();
  await writes.end();
  expect(told).not.toContain("persisted 1");
});
