import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newNode } from "../harness/daemons/index.ts";

interface Ready {
  readonly node: string;
  readonly data: string;
  readonly web: string;
}

async function startServing(env: NodeJS.ProcessEnv = {}) {
  const node = newNode({ env: { LATTICE_WEB: "0", ...env } });
  const ready = JSON.parse(await node.start("--json")) as Ready;
  const token = readFileSync(join(node.dataDirectory, "lattice.token"), "utf8").trim();
  return { node, ready, token, url: new URL(ready.web).origin };
}

it("the daemon logs only its address, and each link from node link works once", async () => {
  const { node, ready, token, url } = await startServing();
  expect(ready.web).toBe(url);
  const link = await node.answer("node", "link");
  expect(link).toMatch(/^http:\/\/localhost:\d+\/\?token=[\w-]{43}$/);
  expect(link).not.toContain(token);
  const visit = await fetch(link, { redirect: "manual" });
  expect([visit.status, visit.headers.get("location")]).toEqual([303, "/"]);
  expect((await fetch(link, { redirect: "manual" })).status).toBe(401);
  const another = await node.answer("node", "link");
  expect(new URL(another).origin).toBe(url);
  expect((await fetch(another, { redirect: "manual" })).status).toBe(303);
  expect(statSync(join(node.dataDirectory, "lattice.token")).mode & 0o777).toBe(0o600);
});

it("a node stops at once even if HTTP streams are open, and tells their clients", async () => {
  const { node, token, url } = await startServing();
  const response = await fetch(`${url}/api/NodeService/Events`, {
    headers: { authorization: `Bearer ${token}` },
  });
  const text = response.text();
  await node.stop();
  expect(await text).toMatch(/event: problem\ndata: \{.*"code":"closed"/);
});

it("the log is JSON if a program reads it, follows the log level and contains no secrets", async () => {
  const { node, token, url } = await startServing({ LATTICE_LOG_LEVEL: "debug" });
  const link = await node.answer("node", "link");
  await fetch(link, { redirect: "manual" });
  await fetch(`${url}/api/NodeService/GetStatus`, { headers: { authorization: `Bearer ${token}` } });
  await node.answer("store", "create", "notes", "--root");
  await node.stop();
  const errors = await node.errors;
  const lines = errors
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as { time: string; level: string; message: string; route?: string });
  expect(lines.map(({ message }) => message)).toEqual(
    expect.arrayContaining(["node started", "serving HTTP", "store-opened", "http request", "node stops"]),
  );
  expect(lines.flatMap(({ route }) => route ?? [])).toEqual([
    "link",
    "lattice.daemon.v1.NodeService/GetStatus",
  ]);
  expect(errors).not.toContain(token);
  expect(errors).not.toContain(new URL(link).searchParams.get("token"));
});

it("--no-web serves nothing and creates no token", async () => {
  const node = newNode({ env: { LATTICE_WEB: "" } });
  const ready = JSON.parse(await node.start("--no-web", "--json")) as Ready;
  expect(ready.web).toBeUndefined();
  expect(() => statSync(join(node.dataDirectory, "lattice.token"))).toThrow("ENOENT");
  const { code, err } = await node.run(["node", "link"]);
  expect({ code, err }).toEqual({
    code: 1,
    err: expect.stringContaining("this node has no web page: start it with"),
  });
});
