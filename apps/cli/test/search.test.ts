import { expect, test } from "vitest";
import { RealNode } from "./real-node.ts";

async function openNode(): Promise<RealNode> {
  const node = await RealNode.open();
  await node.client.node.setName({ name: "ann" });
  await node.client.store.create({ name: "main" });
  const input = "put city/ch Zürich\nput city/no Oslo\nput logo hex:ff00\nput old x\ndelete old\n";
  await node.run([], { input });
  return node;
}

test("search prints a line for each key or folder", async () => {
  await using node = await openNode();
  expect(await node.run(["search", "ZÜR"])).toEqual({ code: 0, out: "city/ch  Zürich\n", err: "" });
  expect((await node.run(["search", "--folders"])).out).toBe("city/  (2 keys)\nlogo   (binary, 2 B)\n");
  expect((await node.run(["search", "only=deleted"])).out).toMatch(/^old {2}\(deleted by ann at 20\S+\)\n$/);
  expect(await node.run(["search", "Lima"])).toEqual({ code: 0, out: "", err: "note: nothing found\n" });
  expect((await node.run(["search", "--help"])).out).toMatch(/match\s+only\s+by\s+their\s+key/);
  expect(JSON.parse((await node.run(["search", "oslo", "--json"])).out)).toMatchObject({
    found: [{ excerpt: "Oslo" }],
  });
});

test("search continues after short pages, up to 100 results or with --all to the end", async () => {
  await using node = await openNode();
  const value = `needle ${"x".repeat(20_000)}`;
  for (const folder of "abc") {
    const writes = Array.from({ length: 40 }, (_, at) =>
      JSON.stringify({ key: `${folder}/${10 + at}`, value }),
    );
    await node.run(["batch", ...writes]);
  }
  const first = await node.run(["search", "needle"], { terminal: "full" });
  expect(first.out.trimEnd().split("\n")).toHaveLength(100);
  expect(first.err).toContain("there is more; add --all, or continue with cursor=c/30\n");
  const all = await node.run(["search", "needle", "--all"]);
  expect([all.out.trimEnd().split("\n").length, all.err]).toEqual([120, ""]);
});
