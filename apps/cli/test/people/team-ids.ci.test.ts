/** The id of a team leads to its data, which matters most if two teams share a name. */
import { join } from "node:path";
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
