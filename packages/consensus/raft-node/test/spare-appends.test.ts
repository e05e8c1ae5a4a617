import { memberId, membershipOf, type Append, type MemberId } from "@lattice/raft";
import { FakeClock } from "@lattice/testkit";
import { beforeEach, expect, it } from "vitest";
import { SPARE_BATCH_MS, WANTED_MS } from "../src/limits.ts";
import { isSpare, SpareAppends } from "../src/spare-appends.ts";

const A = memberId(2);
const B = memberId(3);
let clock: FakeClock;
let sent: string[];
let spare: MemberId;
let appends: SpareAppends;

beforeEach(() => {
  clock = new FakeClock();
  sent = [];
  spare = B;
  appends = new SpareAppends({
    clock: { nowMs: () => clock.now(), after: (ms, callback) => clock.after(ms, callback) },
    isSpare: (member) => member === spare,
    send: ({ to, prevIndex }) => sent.push(`${to}:${prevIndex}`),
  });
});

function send(to: MemberId, ...indices: number[]): void {
  for (const prevIndex of indices) appends.send({ to, prevIndex } as Append);
}

it("a spare follower gets the first append at once, and the next ones together", () => {
  send(A, 1, 2);
  send(B, 1, 2, 3);
  expect(sent).toEqual(["2:1", "2:2", "3:1"]);
  clock.advance(SPARE_BATCH_MS);
  expect(sent.slice(3)).toEqual(["3:2", "3:3"]);
});

it("a follower that becomes needed gets all appends in order", () => {
  send(B, 1, 2);
  spare = A;
  send(B, 3);
  expect(sent).toEqual(["3:1", "3:2", "3:3"]);
  expect(clock.timerCount).toBe(0);
});

it("nothing waits while a follower has clients", () => {
  send(B, 1, 2);
  appends.hurry(B);
  send(B, 3);
  clock.advance(WANTED_MS);
  send(B, 4, 5);
  appends.end();
  clock.advance(SPARE_BATCH_MS);
  expect(sent).toEqual(["3:1", "3:2", "3:3", "3:4"]);
});

it.each([
  { matches: [7], spares: [] },
  { matches: [7, 7], spares: [3] },
  { matches: [6, 7], spares: [2] },
  { matches: [7, 7, 7], spares: [4] },
  { matches: [5, 7, 6, 7], spares: [2, 4] },
])("leader 1 with followers at $matches can spare $spares", ({ matches, spares }) => {
  const peers = new Map(matches.map((match, at) => [memberId(at + 2), { match }]));
  const raft = { log: { membership: membershipOf([memberId(1), ...peers.keys()]) }, peers };
  expect([...peers.keys()].filter((id) => isSpare(raft as never, id))).toEqual(spares);
});
