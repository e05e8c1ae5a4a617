import fc from "fast-check";
import { expect, it } from "vitest";
import { defineApp, moveRow, order, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

/** Rows that change in place, in a list that sorts as a query does: the id decides last. */
function plainList(ranks: readonly string[], orderBy: "rank" | "-rank") {
  const rows = ranks.map((rank, at) => ({
    id: String(at).padStart(4, "0"),
    rank,
    async $set(patch: { rank: string }) {
      this.rank = patch.rank;
    },
  }));
  return () => {
    const ascending = rows.toSorted((a, b) => (`${a.rank} ${a.id}` < `${b.rank} ${b.id}` ? -1 : 1));
    return orderBy === "rank" ? ascending : ascending.reverse();
  };
}
const team = { transaction: async (write: () => unknown) => void write() };

it("puts a row where it is dropped, in either direction, whatever ranks are equal", () => {
  const ranks = fc.array(fc.constantFrom("001", "001", "a", "a1", "b", "zz"), { minLength: 1 });
  const orders = fc.constantFrom("rank", "-rank");
  const drops = fc.array(fc.tuple(fc.nat(), fc.nat(), fc.nat(3)), { minLength: 1 });
  const property = fc.property(ranks, orders, drops, (all, orderBy, moves) => {
    const sorted = plainList(all, orderBy);
    for (const [from, place, unshownCount] of moves) {
      const before = sorted();
      const row = before[from % before.length]!;
      const others = before.filter((each) => each !== row);
      const to = place % before.length;
      // A limit may cut the list anywhere after the lower neighbour.
      const list = others.slice(0, Math.max(to + 1, others.length - unshownCount));
      void moveRow(team, row, { list, to, orderBy });
      expect(sorted().map(({ id }) => id)).toEqual(others.toSpliced(to, 0, row).map(({ id }) => id));
    }
  });
  fc.assert(property);
});

it("keeps ranks short if it makes room among many equal ones", async () => {
  const sorted = plainList(Array<string>(2000).fill("001"), "rank");
  await moveRow(team, sorted()[0]!, { list: sorted(), to: 1900, orderBy: "rank" });
  expect(sorted()[1900]!.id).toBe("0000");
  expect(Math.max(...sorted().map(({ rank }) => rank.length))).toBeLessThanOrEqual(31);
});

it("refuses a list in another order, and a place that is not an index", () => {
  const list = plainList(["a", "b", "c"], "-rank")();
  expect(() => moveRow(team, list[0]!, { list, to: 0, orderBy: "rank" })).toThrow('not sorted by "rank"');
  expect(() => moveRow(team, list[0]!, { list, to: -1, orderBy: "-rank" })).toThrow("must be an index");
});

it("drops a card between another and its copy, as one step of undo", async () => {
  await using network = await inMemory(defineApp({ tables: { cards: table({ rank: order() }) } }), "ann");
  const [ann] = network.members;
  const { cards } = ann.tables;
  const sorted = () => cards.list({ orderBy: "-rank" });
  for (const id of ["a", "c"]) await cards.insert({ id });
  await cards.insert({ ...(await cards.get("a")), id: "copy" });
  const list = await sorted();
  await moveRow(ann, list[0]!, { list, to: 1, orderBy: "-rank" });
  expect((await sorted()).map(({ id }) => id)).toEqual(["copy", "c", "a"]);
  await ann.undo();
  expect(await sorted()).toEqual(list);
});
