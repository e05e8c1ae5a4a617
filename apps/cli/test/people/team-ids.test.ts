/** The id of a team leads to its data, which matters most if two teams share a name. */
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { expect, it } from "vitest";
import { RealNode } from "../real-node.ts";

it("tells two teams of one name apart after a move", async () => {
  const laptop = await RealNode.serving("laptop");
  const desk = await RealNode.serving("desk");
  const paper = join(laptop.runtime.dataDirectory, "paper");
  await laptop.answer("team create kk");
  const id = await desk.answer("team create kk");
  await desk.answer("put rent 900 --team kk");
  const link = await laptop.answer(`account link --no-wait --save-phrase ${paper}`);
  const { err } = await desk.run(`account join ${link} --bring-teams --yes --phrase-file ${paper}`);
  expect(err).toMatch(/2 teams are named "kk".*"store name NAME --team ID"/);
  for (const flag of [`--team ${id}`, `--team ${id.slice(0, 8)}`, `--store ${id}`])
    expect(await desk.answer(`store export - --format csv ${flag}`)).toContain("rent,900");
  expect(await desk.answer("-", { input: `store use ${id}\nget rent\n` })).toContain("900");
  expect((await desk.run("team rename kk home")).err).toContain('"store name NAME --team TEAM"');
  await desk.answer(`store name home --team ${id.slice(0, 8)}`);
  expect(await desk.answer("get rent --team home")).toBe("900");
});

it("keeps the id for data in the root, and points to the rest", async () => {
  await using ann = await RealNode.open();
  const id = await ann.answer("team create main");
  await ann.answer("put rent 900");
  const { dataId: _dataId, ...root } = await ann.client.store.resolve({ store: id });
  await ann.answer("put rent 1", { store: { resolve: async () => root } });
  const { out, err } = await ann.run(`get rent --store ${id}`);
  expect(out.trim()).toBe("1");
  expect(await ann.answer(`get rent ${/--store \S+/.exec(err)![0]}`)).toBe("900");
  expect(await ann.answer("get rent --team main")).toBe("900");
});

it.each([
  ["not-found", "1", /^$/],
  ["ambiguous", "1", /for the rest, pass --store/],
  ["unavailable", "", /the lookup failed/],
] as const)("handles %s when it looks for the child with the data", async (code, value, message) => {
  await using ann = await RealNode.open();
  const id = await ann.answer("team create main");
  const { dataId: _dataId, ...root } = await ann.client.store.resolve({ store: id });
  await ann.answer("put rent 1", { store: { resolve: async () => root } });
  const { out, err } = await ann.run(`get rent --store ${id}`, {
    store: {
      resolve: async ({ store }) => {
        if (store === id) return root;
        throw new LatticeError(code, "the lookup failed");
      },
    },
  });
  expect(out.trim()).toBe(value);
  expect(err).toMatch(message);
});
