/** Receipts from the command line and HTTP, on real nodes in this process. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { RealNode } from "./real-node.ts";

function putOverHttp(
  { runtime: { dataDirectory, web } }: RealNode,
  key: string,
  headers: Record<string, string>,
): Promise<Response> {
  const authorization = `Bearer ${readFileSync(join(dataDirectory, "lattice.token"), "utf8").trim()}`;
  return fetch(`${web!.url}/stores/notes/keys/${key}`, {
    method: "PUT",
    body: "v",
    headers: { ...headers, authorization },
  });
}

test("a write waits for other members, and the status says who lacks it", async () => {
  const [laptop, office] = await Promise.all([
    RealNode.serving("laptop", { web: { port: 0 } }),
    RealNode.serving("büro"),
  ]);
  await laptop.run("store create notes");
  await office.run(`team join ${(await laptop.run("peer invite")).out.trim()}`);

  for (const line of [
    "put a 1 --wait 2",
    "delete a --wait büro",
    "store name notes --wait all",
    "store wait",
  ]) {
    expect(await laptop.run(line)).toEqual({ code: 0, out: "", err: "" });
    expect((await laptop.client.store.receipts({ store: "notes" })).unconfirmedCount).toBe(0n);
  }
  expect((await putOverHttp(laptop, "b", { "lattice-wait": "büro, 2" })).status).toBe(204);
  expect((await laptop.run("store status")).out).toMatch(/copies +everybody has your latest write\n$/);

  for (const [flags, text] of [
    ["--wait 3", "nothing written: cannot wait for 3 members: the store has 2 members"],
    ["--wait 0", "cannot wait for 0 members"],
    ["--wait buro", 'did you mean "büro"?'],
    ["--wait 2 --wait-timeout 9w", "the maximum is 7 days"],
    ["--wait-timeout 1s", "needs --wait"],
  ])
    expect((await laptop.run(`put refused 1 ${flags}`)).err).toContain(text);
  expect((await putOverHttp(laptop, "refused", { "lattice-wait": "nobody" })).status).toBe(404);
  expect((await laptop.run("get refused")).err).toContain("not found");

  await office.runtime.close();
  const late = await putOverHttp(laptop, "c", { "lattice-wait": "2", "lattice-wait-timeout-ms": "1" });
  expect(await late.json()).toMatchObject({
    code: "timeout",
    detail: expect.stringContaining("written here, held by 1 of 2: büro lacks 1 write"),
    retry: false,
    details: { written: "true", outcome: "written", held: "1", wanted: "2" },
  });
  expect((await laptop.run("store wait all --wait-timeout 1s")).err).toMatch(
    /^error: the writes are held by 1 of 2: .* so you can wait again\n$/,
  );
  await expect(laptop.client.store.wait({ store: "notes", timeoutMs: 1n })).rejects.toMatchObject({
    retry: true,
  });
  expect((await laptop.run("store status")).out).toMatch(
    /1 write exists only on this node\n +büro lacks 1 write/,
  );
  expect((await laptop.run("peer list")).out).toMatch(/büro .* lacks 1 write/);
  expect((await laptop.run("store receipts")).out).toMatch(/up to write \d+ of laptop/);
});
