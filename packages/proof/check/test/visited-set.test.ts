import { describe, expect, it } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { Hasher, EMPTY_TEXT, extendText } from "../src/hasher.ts";
import { VisitedSet } from "../src/visited-set.ts";
import { Random } from "./random.ts";

const ROUNDS = effort(10_000, 60_000);

describe("the set of visited configurations", () => {
  it("contains the same pairs as a Set while it grows", () => {
    const random = new Random(1);
    const visited = new VisitedSet();
    const naive = new Set<string>();
    for (let round = 0; round < ROUNDS; round += 1) {
      // Uses few different words with few low bits, which causes long runs of full slots and repeated pairs.
      const high = random.below(200) - 100;
      const low = (random.below(400) << 22) | random.below(4);
      expect(visited.add(high, low)).toBe(!naive.has(`${high} ${low}`));
      naive.add(`${high} ${low}`);
    }
    expect(visited.count).toBe(naive.size);
  });

  it("can contain two zeros, although they mark free slots", () => {
    const visited = new VisitedSet();
    expect([visited.add(0, 0), visited.add(0, 0), visited.count]).toEqual([true, false, 1]);
  });
});

describe("the hash", () => {
  it("depends only on the whole text, not on its parts", () => {
    const text = "häßlich 𝄞 text";
    for (let cut = 0; cut <= text.length; cut += 1) {
      const pieces = extendText(extendText(EMPTY_TEXT, text.slice(0, cut)), text.slice(cut));
      expect(pieces).toEqual(extendText(EMPTY_TEXT, text));
    }
  });

  it("distinguishes different parts that form the same text", () => {
    const one = new Hasher().text("ab").text("c");
    const other = new Hasher().text("a").text("bc");
    expect([one.high, one.low]).not.toEqual([other.high, other.low]);
  });

  it("has independent lanes with no more collisions than random numbers", () => {
    const hasher = new Hasher();
    const seen = { high: new Set<number>(), low: new Set<number>(), both: new Set<string>() };
    const count = 200_000;
    for (let number = 0; number < count; number += 1) {
      hasher
        .reset()
        .number(number)
        .text(`v${number % 7}`);
      seen.high.add(hasher.high);
      seen.low.add(hasher.low);
      seen.both.add(`${hasher.high & 0xfffff} ${hasher.low & 0xfffff}`);
    }
    // Expected collisions: n² / 2^33 for 32 bits, about 4.7; n² / 2^41 for 20 bits of each lane together,
    // about 0.02.
    expect(count - seen.high.size).toBeLessThan(20);
    expect(count - seen.low.size).toBeLessThan(20);
    expect(count - seen.both.size).toBeLessThan(3);
  });

  it("distinguishes large numbers", () => {
    const lanes = [2 ** 32, 2 ** 33, 2 ** 52 + 1, 1, 0].map((number) => new Hasher().number(number).high);
    expect(new Set(lanes).size).toBe(lanes.length);
  });
});
