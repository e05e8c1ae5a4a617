/** Reading and restoring the past with a real daemon: by command, over HTTP, and for types that cannot restore. */
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { until } from "../harness/until.ts";
import { httpClient } from "../../packages/wire/http-client/src/index.ts";
import { methodsOfStore } from "../../packages/api/src/index.ts";
import { KvStoreClient } from "../../packages/kvstore/src/index.ts";
import {
  expectRefusal,
  expectVerified,
  freePort,
  IN_PROCESS,
  newNode,
  startNode,
  startPair,
  temporaryDirectory,
  type Daemon,
} from "../harness/daemons/index.ts";

/** Returns the time of the last change, once the clock has passed it. */
async function now(node: Daemon): Promise<string> {
  const time = (await node.answer("store", "activity", "--limit", "1")).split(" ")[0]!;
  await until(() => expect(Date.now()).toBeGreaterThan(Date.parse(time)));
  return time;
}

/** Returns the time before the mistakes. */
async function withMistakes(node: Daemon): Promise<string> {
  await node.answer("store", "create", "notes", "--root");
  for (const key of ["a/changed", "a/gone", "a/same", "b"]) await node.answer("put", key, "old");
  const then = await now(node);
  for (const key of ["a/changed", "a/new", "b"]) await node.answer("put", key, "new");
  await node.answer("delete", "a/gone");
  return then;
}

describe("the past", () => {
  it("is read with --at, and restored after a confirmation", async () => {
    const node = await startNode(IN_PROCESS);
    const then = await withMistakes(node);
    const today = await node.answer("list");
    expect(await node.answer("get", "a/gone", "--at", then)).toBe("old");
    expect(await node.answer("list-keys", "--at", then, "--limit", "1", "--all")).toBe(
      "a/changed\na/gone\na/same\nb",
    );
    expectRefusal(await node.run(["get", "a/new", "--at", then]), "not found");
    expectRefusal(await node.run(["get", "b", "--at", "2h"]), "the store did not exist at");
    expectRefusal(await node.run(["get", "b", "--at", "2999-01-01"]), "is in the future");
    expectRefusal(await node.run(["put", "b", "x", "--at", then]), '--at only reads, but "put" writes');
    expectRefusal(await node.run(["watch", "--at", then]), "--at works only for queries");
    expectRefusal(await node.run(["cluster", "get", "b", "--at", then]), "cluster get --rev");
    expectRefusal(await node.run(["store", "restore", then, ""]), "PREFIX is empty");
    expectRefusal(
      await node.run(["store", "restore", then]),
      "this would add 1 key, change 2 keys, delete 1 key",
    );
    expect((await node.answer("store", "restore", then, "a/", "--dry-run", "--yes")).split("\n")).toEqual([
      "change  a/changed",
      "add     a/gone",
      "delete  a/new",
      `${then}: would add 1 key, change 1 key, delete 1 key; 1 key is the same`,
    ]);
    expect(await node.answer("list")).toBe(today);
    const { err } = await node.run(["store", "restore", then, "--yes"]);
    expect(await node.answer("list")).toBe(await node.answer("list", "--at", then));
    expect(await node.answer("store", "restore", then)).toContain("nothing to restore; 4 keys are the same");
    await node.answer("store", "restore", /restore the time (\S+)/.exec(err)![1]!, "--yes");
    expect(await node.answer("list")).toBe(today);
    await expectVerified(node);
  });

  it("names a file that was freed, and leaves no scratch state after a crash", async () => {
    const node = await startNode();
    await node.answer("store", "create", "--root");
    const path = join(temporaryDirectory(), "content");
    const put = async (key: string, content: string | Buffer): Promise<void> => {
      writeFileSync(path, content);
      await node.answer("put", key, `@${path}`);
    };
    await put("film", randomBytes(600_000));
    await node.answer("store", "files", "--free");
    for (let number = 0; number < 3; number++) await node.run(["put", "text", "-"], "v".repeat(400_000));
    const then = await now(node);
    for (const key of ["film", "text"]) await node.answer("delete", key);
    await node.answer("store", "files", "--free");
    const { code, out, err } = await node.run(["store", "restore", then, "--yes"]);
    expect({ code, out }).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^added +text\nskipped +film /),
    });
    expect(err).toContain("warning: 1 key cannot be restored");
    const drafts = (): string[] =>
      readdirSync(node.dataDirectory, { recursive: true, encoding: "utf8" }).filter((name) =>
        name.includes("draft-"),
      );
    expect(drafts()).not.toEqual([]);
    await node.kill();
    await node.start();
    expect(await node.answer("list-keys")).toBe("text");
    expect(drafts()).toEqual([]);
  });

  it("loses the writes in a child store that a revocation cuts later", async () => {
    const [ann, ben] = await startPair(IN_PROCESS);
    const child = ["--store", await ann.answer("store", "create", "docs", "--wait", "all")];
    // That wait covers only the parent, and Ben's node opens the child in the background.
    await until(() => ben.answer("store", "status", ...child));
    await ben.answer("put", "stolen", "1", "--wait", "all", ...child);
    const then = (await ann.answer("store", "activity", "--limit", "1", ...child)).split(" ")[0]!;
    await ann.answer("put", "later", "1", ...child);
    expect(await ann.answer("list-keys", "--at", then, ...child)).toBe("stolen");
    const { public_key: key } = await ben.json<{ public_key: string }>("node", "status");
    await ann.answer("peer", "revoke", key, "--since", then, "--yes");
    expect(await ann.answer("count", "--at", then, ...child)).toBe("0");
  });

  it("is read and restored over HTTP", async () => {
    const node = newNode(IN_PROCESS);
    const port = await freePort();
    await node.start("--web", String(port));
    const then = await withMistakes(node);
    const url = `http://localhost:${port}`;
    const token = readFileSync(join(node.dataDirectory, "lattice.token"), "utf8").trim();
    const ask = (path: string, init: RequestInit = {}): Promise<Response> =>
      fetch(url + path, {
        ...init,
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      });
    const value = await ask(`/stores/notes/keys/a/gone?at=${then}`);
    expect([await value.text(), value.headers.get("lattice-at")]).toEqual(["old", then]);
    for (const start of ["/api/KvStore", "/lattice.kvstore.v1.KvStore"]) {
      const post = (method: string, at: string | number): Promise<Response> =>
        ask(`${start}/${method}?store=notes&at=${at}`, { method: "POST", body: '{"key":"Yg=="}' });
      for (const at of [Date.parse(then), then.replace("Z", "+00:00")])
        expect(await (await post("Get", at)).json()).toMatchObject({ value: btoa("old") });
      for (const refused of [post("Delete", then), post("Get", "2026-02-31"), post("Get", "")])
        expect((await refused).status).toBe(400);
    }
    for (const refused of [
      ask(`/stores/notes/keys/b?at=${then}`, { method: "DELETE" }),
      ask(`/api/StoreService/List?at=${then}`),
    ])
      expect((await refused).status).toBe(400);
    await using client = httpClient({ url, token });
    const past = methodsOfStore(client, { store: "notes", service: KvStoreClient, at: new Date(then) });
    expect((await past.list({})).entries.map((entry) => Buffer.from(entry.value).toString())).toEqual([
      "old",
      "old",
      "old",
      "old",
    ]);
    expect(await client.store.restore({ store: "notes", atMs: BigInt(Date.parse(then)) })).toMatchObject({
      changedCount: 2,
    });
    expect(await node.answer("get", "b")).toBe("old");
  });
});
