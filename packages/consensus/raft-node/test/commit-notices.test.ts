import { logIndex, memberId, term, type Append, type Entry } from "@lattice/raft";
import { FakeClock } from "@lattice/testkit";
import { beforeEach, expect, it } from "vitest";
import { CommitNotices } from "../src/commit-notices.ts";
import { COMMIT_DELAY_MS } from "../src/limits.ts";

const A = memberId(2);
const B = memberId(3);
let clock: FakeClock;
let sent: string[];
let news: CommitNotices;

beforeEach(() => {
  clock = new FakeClock();
  sent = [];
  news = new CommitNotices({
    clock: { nowMs: () => clock.now(), after: (ms, callback) => clock.after(ms, callback) },
    send: (messages) => sent.push(...messages.map(({ to, commit }) => `${to}:${commit}`)),
  });
});

function append(to: typeof A, commit: number, entryCount = 0): Append {
  const entries = Array.from({ length: entryCount }, () => ({}) as Entry);
  const at = { prevIndex: logIndex(commit), prevTerm: term(1), commit: logIndex(commit) };
  return { type: "append", from: memberId(1), to, term: term(1), ...at, entries, round: 0 };
}

it("a commit is announced after a short delay, and only the latest one", () => {
  expect(news.keeps(append(A, 1))).toBe(true);
  expect(news.keeps(append(B, 1))).toBe(true);
  expect(news.keeps(append(A, 2))).toBe(true);
  expect(sent).toEqual([]);
  clock.advance(COMMIT_DELAY_MS);
  expect(sent).toEqual(["2:2", "3:1"]);
});

it("entries sent meanwhile replace the announcement", () => {
  news.keeps(append(A, 1));
  news.keeps(append(B, 1));
  expect(news.keeps(append(A, 1, 1))).toBe(false);
  clock.advance(COMMIT_DELAY_MS);
  expect(sent).toEqual(["3:1"]);
});

it("a member with waiting requests is told at once", () => {
  news.keeps(append(A, 1));
  news.hurry(A);
  news.hurry(B);
  expect(sent).toEqual(["2:1"]);
  expect(clock.timerCount).toBe(0);
});

it("nothing is sent after the end", () => {
  news.keeps(append(A, 1));
  news.end();
  clock.advance(COMMIT_DELAY_MS);
  expect(sent).toEqual([]);
});
