/** The rules of pruning.md §1. A write is "seq@time", with "<time" if the one before it in the text is not its parent. */
import { idTimestamp, makeId, sha256, utf8, type Intention, type PubKey } from "@lattice/model";
import { expect, it } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import type { Span } from "../../src/log/coverage.ts";
import { SpanBuilder } from "../../src/prune/span-builder.ts";

const author = sha256(utf8("ann")) as Uint8Array as PubKey;
const idAt = (time: number) => makeId(BigInt(time), sha256(author));

function writesOf(text: string): Intention[] {
  const all = text
    .split(" ")
    .filter(Boolean)
    .map((write) => write.split(/[@<]/).map(Number));
  return all.map(([seq, time = 0, prevTime], at) => {
    const storePrev = idAt(prevTime ?? all[at - 1]?.[1] ?? 0);
    return partOf({ author, seq, id: idAt(time), timestamp: BigInt(time), storePrev });
  });
}

function spansOf(
  writes: string,
  countMax: number,
  { spared = "", spans = [] as readonly Span[] } = {},
): readonly Span[] {
  const builder = new SpanBuilder({ spans, countMax, spared: writesOf(spared) });
  for (const write of writesOf(writes)) builder.add(write);
  return builder.finish();
}

function textOf(spans: readonly Span[]): string {
  const sorted = spans.toSorted((a, b) => Number(a.firstTime - b.firstTime));
  return sorted
    .map(({ firstSeq, firstTime, last }) => `${firstSeq}@${firstTime}-${last.seq}@${idTimestamp(last.id)}`)
    .join(" ");
}

// prettier-ignore
it.each([
  ["each write is its own span up to the limit", "1@10 2@11", 2, "", "1@10-1@10 2@11-2@11"],
  ["the shortest pauses are joined first", "1@10 2@50 3@51 4@60", 3, "", "1@10-1@10 2@50-3@51 4@60-4@60"],
  ["the order of arrival does not matter", "3@30<20 2@20<10 1@10<0", 2, "", "1@10-2@20 3@30-3@30"],
  ["a long chain becomes one span", "1@10 2@20 3@30 4@40 5@50", 1, "", "1@10-5@50"],
  ["only one branch continues a span", "2@30<10 2@11<10 1@10<0", 1, "", "1@10-2@11 2@30-2@30"],
  ["each branch is joined by itself", "1@10 2@11 2@30<10 3@31", 2, "", "1@10-2@11 2@30-3@31"],
  ["a write with two possible parents is not joined", "1@10 1@10<0 2@11", 2, "", "1@10-1@10 1@10-1@10 2@11-2@11"],
  ["a gap is not joined", "1@10 3@30<20", 1, "", "1@10-1@10 3@30-3@30"],
  ["no span hides a known write", "2@10 3@20", 1, "3@15", "2@10-2@10 3@20-3@20"],
  ["not even at its start", "2@10 3@20", 1, "9@9 2@10", "2@10-2@10 3@20-3@20"],
  ["or at its end", "2@10 3@20", 1, "2@20", "2@10-2@10 3@20-3@20"],
  ["writes outside its numbers or times do not matter", "2@10 3@20", 1, "1@15 4@15 2@9 3@21", "2@10-3@20"],
])("%s", (_, writes, countMax, spared, expected) => {
  expect(textOf(spansOf(writes, countMax, { spared }))).toBe(expected);
});

it("goes on from the spans of the last snapshot", () => {
  const spans = spansOf("3@30<20 4@40", 1, { spans: spansOf("1@10<5 2@20", 1) });
  expect(spans).toEqual([
    { firstSeq: 1, firstTime: 10n, prevTime: 5n, last: { author, seq: 4, id: idAt(40) } },
  ]);
});
