import { expect, it } from "vitest";
import { Pairs } from "../src/pairs.ts";

it("pairs are counted once a seed, and those that can meet must", () => {
  const pairs = new Pairs({ names: ["keys", "rows", "theft"], exclusive: [["keys", "rows"]] });
  pairs.add(new Map(Object.entries({ theft: 5, rows: 1, other: 1 })));
  pairs.add(new Map(Object.entries({ rows: 1, theft: 1 })));
  pairs.add(new Map(Object.entries({ keys: 1 })));
  expect(pairs.unmet()).toEqual(["keys + theft"]);
  expect(pairs.summary()).toEqual([
    "1 of 2 pairs of events have met; rarest: keys + theft in 0 seeds, rows + theft in 2 seeds",
  ]);
  expect(pairs.table()).toEqual([" 1 keys ", " 2 rows  -", " 3 theft 0 2", "         1 2"]);
  expect(new Pairs({ names: [] }).table()).toEqual([]);
});
