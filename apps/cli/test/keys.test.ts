/** Versions, long lists and names of authors, on a real node in this process. */
import { messageTypesOf } from "@lattice/rpc/reflecting";
import { LatticeError, utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { RealNode } from "./real-node.ts";

async function openNode(keyCount = 0): Promise<RealNode> {
  const node = await RealNode.open();

  await node.client.store.create({ name: "main" });
  const writes = Array.from({ length: keyCount }, (_, at) =>
    JSON.stringify({ key: `k/${1000 + at}`, value: "v" }),
  );
  if (keyCount > 0) await node.run(["batch", ...writes]);
  return node;
}

test("get --version reads a version that history shows, and restore writes it", async () => {
  await using node = await openNode();
  await node.run([], { input: "put k one\nput k two\ndelete k\n" });
  const { out } = await node.run(["history", "k"]);
  const [, version = ""] = /^(\w{8}) +ann +\S+ +one$/m.exec(out) ?? [];
  for (const words of [
    ["get", "k", "--version", version],
    ["get", `--version=${version}`, "k"],
  ])
    expect(await node.run(words)).toEqual({ code: 0, out: "one\n", err: "" });
  expect((await node.run(["get", "k", "--version"])).err).toContain("--version needs a value");
  expect((await node.run(["get", "k", "--version", ""])).err).toContain("no version given");
  expect((await node.run(["help", "get"])).out).toContain("--version VERSION");
  expect(await node.run(["restore", "k", version])).toEqual({ code: 0, out: "", err: "" });
  expect((await node.run(["get", "k"])).out).toBe("one\n");
});

test("authors have names in every store type, also in scripts", async () => {
  await using node = await openNode(1);
  await node.run(["store", "create", "log", "--type", "core:logstore"]);
  const input = "count\ninspect k/1000\nhistory k/1000\nstore use log\nappend x\nread\n";
  expect((await node.run([], { input })).out.match(/ ann /g)).toHaveLength(3);
  const listPeers = (): Promise<never> => Promise.reject(new LatticeError("unimplemented", "no members"));
  expect((await node.run(["inspect", "k/1000"], { store: { listPeers } })).out).toMatch(/^\w{8} +\w{8} /m);
});

test("a list that is cut off says so, also with --json, and --all shows the rest", async () => {
  await using node = await openNode(1001);
  const more = "there is more; add --all, or continue with cursor=k/1999";
  expect((await node.run("list --limit 1000 --json")).err).toBe(`{"warning":"${more}"}\n`);
  expect((await node.run(["list", "--verbose"], { terminal: "full" })).err).toContain(more);
  const all = await node.run(["list", "--all", "--json"]);
  expect(all.err).toBe("");
  expect(JSON.parse(all.out)).toMatchObject({ entries: { length: 1001 }, next: "" });
  const keys = await node.run(["list", "k/", "--keys", "--all", "--reverse"]);
  expect(keys.out.trimEnd().split("\n")).toEqual(Array.from({ length: 1001 }, (_, at) => `k/${2000 - at}`));
  for (const command of [
    ["store", "history"],
    ["debug", "log"],
  ]) {
    expect((await node.run([...command, "--limit", "1", "--json"])).err).toMatch(/^{"warning":".*--all/);
    expect(await node.run([...command, "--all", "--json"])).toMatchObject({ code: 0, err: "" });
  }
});

test("a program gets whole lists, unless it asks for a page", async () => {
  await using node = await openNode(1002);
  const keyCount = async (line: string, input = ""): Promise<number | undefined> =>
    (await node.answer(line, { input })).match(/^k\/\d+/gm)?.length;
  for (const line of ["list", "list-keys", "search v"]) expect(await keyCount(line), line).toBe(1002);
  expect(await keyCount("-", "count\nlist\nlist\n")).toBe(2 * 1002);
  expect(await keyCount("list --limit 3")).toBe(3);
  expect(await keyCount("list --cursor k/1000")).toBe(1000);
  expect(JSON.parse(await node.answer("list --json"))).toMatchObject({ entries: { length: 1002 }, next: "" });

  await node.answer("-", { input: "put again v\n".repeat(101) });
  for (const line of ["store activity", "store history", "debug log"]) {
    expect(await node.run(line), line).toMatchObject({ code: 0, err: "" });
    expect((await node.run(line, { terminal: "full" })).err, line).toContain("--all");
  }
});

test("a script gets all of a long tail of a log, and no more", async () => {
  await using node = await openNode();
  const appends = Array.from({ length: 1003 }, (_, at) => `append e${at}\n`).join("");
  const input = `store create log --type core:logstore\n${appends}read 1002\n`;
  const contents = (await node.answer("-", { input })).match(/^e\d+(?= )/gm);
  expect(contents).toEqual(Array.from({ length: 1002 }, (_, at) => `e${at + 1}`));
});

test("conflicts continues after a partial page, up to its limit", async () => {
  await using node = await openNode();
  const { descriptors, service } = await node.client.dynamic.describe({ store: "main" });
  const { methods } = messageTypesOf(descriptors).service(service);
  const { I, O } = methods.find(({ name }) => name === "Conflicts")!;
  const limits: number[] = [];
  const call = async ({
    message,
  }: {
    message?: Uint8Array;
  }): Promise<{ message: Uint8Array; warnings: string[] }> => {
    const count = limits.push(I.fromBinary(message!).limit);
    const conflicts = count === 1 ? [] : [{ key: utf8(`k${count}`), heads: 2, deleted: false }];
    const reply = { conflicts, next: utf8(`k${count}`), partial: count < 3 };
    return { message: O.toBinary(reply), warnings: [] };
  };
  expect(await node.run(["conflicts", "limit=2"], { dynamic: { call: call as never } })).toEqual({
    code: 0,
    out: "KEY  HEADS\nk2   2\nk3   2\n",
    err: "note: there is more; add --all, or continue with cursor=k3\n",
  });
  expect(limits).toEqual([2, 2, 1]);
});

test("delete --prefix needs --yes, and prints the count", async () => {
  await using node = await openNode(3);
  expect(await node.run(["delete", "--prefix", "k/"])).toEqual({
    code: 1,
    out: "",
    err: 'error: this would delete 3 keys with the prefix "k/": --yes continues\n',
  });
  for (const out of ["3\n", "0\n"])
    expect(await node.run(["delete", "--prefix", "k/", "--yes"])).toEqual({ code: 0, out, err: "" });
});
