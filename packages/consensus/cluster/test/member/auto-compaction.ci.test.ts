import { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import { compactAutomatically } from "../../src/member/compaction/auto-compaction.ts";
import type { AutoCompaction } from "../../src/member/compaction/compaction-schedule.ts";

const MINUTE_MS = 60_000;

interface Course {
  readonly minutes: number;
  readonly leads?: (minute: number) => boolean;
  readonly fails?: (minute: number) => boolean;
  /** Default: 100, and one more each minute. */
  readonly revision?: (minute: number) => number;
}

/** Returns the compactions of a member with a simulated clock. */
async function compactions(
  wish: AutoCompaction,
  course: Course,
): Promise<[minute: number, revision: number][]> {
  const {
    minutes,
    leads = () => true,
    fails = () => false,
    revision = (at) => 100 + Math.floor(at),
  } = course;
  const done: [number, number][] = [];
  const stop = new AbortController();
  const keys = { compactRevision: -1 };
  let nowMs = 0;
  const minute = (): number => nowMs / MINUTE_MS;
  await compactAutomatically(wish, {
    machine: {
      keys,
      auth: { revision: 1 },
      get revision() {
        return revision(minute());
      },
    },
    leadership: {
      get isOwn() {
        return leads(minute());
      },
    },
    port: {
      propose: ({ body }) => {
        if (fails(minute())) return Promise.reject(new Error("no leader"));
        keys.compactRevision = Number(etcdserverpb.CompactionRequest.fromBinary(body).revision);
        return Promise.resolve(done.push([minute(), keys.compactRevision]));
      },
    },
    clock: {
      nowMs: () => nowMs,
      after: (ms, callback) => {
        nowMs += ms;
        if (minute() > minutes) stop.abort();
        callback();
        return () => {};
      },
    },
    log: () => {},
    signal: stop.signal,
  });
  return done;
}

const keeping = (minutes: number): AutoCompaction => ({ mode: "periodic", retentionMs: minutes * MINUTE_MS });
const text = (done: readonly (readonly number[])[]): string => done.map((each) => each.join(":")).join(" ");

test("a short retention is also the interval", async () => {
  expect(text(await compactions(keeping(10), { minutes: 35 }))).toBe("10:100 20:110 30:120");
});

test("a long retention is compacted every hour, once it has passed", async () => {
  expect(text(await compactions(keeping(180), { minutes: 310 }))).toBe("180:100 240:160 300:220");
});

test("a follower compacts nothing, but knows the past when it becomes the leader", async () => {
  const course = { minutes: 40, leads: (minute: number) => minute >= 25 };
  expect(text(await compactions(keeping(10), course))).toBe("25:115 35:125");
});

test("a failed compaction is retried after a tenth of the interval", async () => {
  const course = { minutes: 15, fails: (minute: number) => minute < 12 };
  expect(text(await compactions(keeping(10), course))).toBe("12:102");
});

test("an idle cluster is compacted once, and an empty one never", async () => {
  expect(text(await compactions(keeping(10), { minutes: 60, revision: () => 7 }))).toBe("10:7");
  expect(await compactions(keeping(10), { minutes: 60, revision: () => 1 })).toEqual([]);
});

test("a number of revisions is kept by compacting every five minutes", async () => {
  expect(text(await compactions({ mode: "revision", revisions: 107 }, { minutes: 21 }))).toBe(
    "10:3 15:8 20:13",
  );
});
