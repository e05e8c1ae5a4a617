import { describe, expect, it } from "vitest";
import { logIndex, memberId, type ReadId } from "@lattice/raft";
import { Rounds } from "../src/leader/rounds.ts";

const me = memberId(1);
const read = (number: number): ReadId => ({ session: 7, number });
const numbers = (rounds: Rounds, confirmed: number) => rounds.take(confirmed).map((each) => each.read.number);

describe("a read", () => {
  it("waits for a heartbeat round that starts after it", () => {
    const rounds = new Rounds();
    rounds.begin(0);
    rounds.ask(me, read(1), logIndex(3));
    expect(rounds.isWanted).toBe(true);
    expect(numbers(rounds, 1)).toEqual([]);
    rounds.begin(10);
    expect(rounds.isWanted).toBe(false);
    expect(numbers(rounds, 2)).toEqual([1]);
    expect(numbers(rounds, 2)).toEqual([]);
  });

  it("is confirmed by any later round", () => {
    const rounds = new Rounds();
    rounds.ask(me, read(1), logIndex(3));
    for (const atMs of [0, 10, 20]) rounds.begin(atMs);
    expect(numbers(rounds, 3)).toEqual([1]);
  });

  it("without an index waits until the new leader knows it; other reads keep theirs", () => {
    const rounds = new Rounds();
    rounds.ask(me, read(1), undefined);
    rounds.ask(me, read(2), logIndex(4));
    rounds.begin(0);
    expect(numbers(rounds, 1)).toEqual([2]);
    rounds.nameIndex(logIndex(6));
    rounds.nameIndex(logIndex(9));
    expect(rounds.take(1)).toMatchObject([{ read: read(1), index: 6 }]);
  });

  it("is returned when the leader steps down", () => {
    const rounds = new Rounds();
    rounds.ask(me, read(1), logIndex(3));
    expect(rounds.takeAll().map((each) => each.read.number)).toEqual([1]);
    expect(rounds.waitingCount).toBe(0);
  });
});

describe("a lease", () => {
  it("starts with the last confirmed round", () => {
    const rounds = new Rounds();
    for (const atMs of [5, 10, 20]) rounds.begin(atMs);
    expect(rounds.confirmedBeganAt(0)).toBe(-Infinity);
    expect(rounds.confirmedBeganAt(1)).toBe(5);
    expect(rounds.confirmedBeganAt(2)).toBe(10);
    rounds.begin(30);
    expect(rounds.confirmedBeganAt(2)).toBe(10);
    expect(rounds.confirmedBeganAt(4)).toBe(30);
  });

  it("does not exist before the first round", () => {
    expect(new Rounds().confirmedBeganAt(0)).toBe(-Infinity);
  });
});
