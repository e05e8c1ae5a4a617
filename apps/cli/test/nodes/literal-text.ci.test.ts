/** What a user gives as text, a file or standard input is what the store gets. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { quoteWord } from "../../src/line/quote.ts";
import { temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const TEXTS = [
  "-",
  "--",
  "@x",
  "hex:00",
  "base64:AP8=",
  "text:a",
  "--help",
  "--json",
  "--team",
  "if=x",
  "key=y",
];

async function nodeWith(type: string): Promise<RealNode> {
  const node = await RealNode.serving("ann");
  await node.answer(`store create main --root --type ${type}`);
  return node;
}

describe("text", () => {
  test("fills an open position, even if it starts with the name of a field", async () => {
    const node = await nodeWith("kvstore");
    await node.answer("put api key=s3cret");
    await node.answer("put key=a value=3");
    expect([await node.answer("get api"), await node.answer("get key=a")]).toEqual(["key=s3cret", "value=3"]);
    expect(await node.refusal("put api new if=6f1c2a9b")).toContain("api");
    expect(await node.answer("list limit=1")).toMatch(/api +key=s3cret$/);
    await node.answer("delete api");
    expect(await node.answer("search only=deleted")).toContain("api");
  });

  test("comes back unchanged through a pipe, and is escaped only for a terminal or a list", async () => {
    const node = await nodeWith("kvstore");
    for (const text of ["a\r\nb", "\u202a+41\u202c", "\u001b[1m\t\n", "", "secret\r"]) {
      await node.run(["put", "--", "k", text]);
      expect(await node.run(["get", "--", "k"])).toEqual({ code: 0, out: `${text}\n`, err: "" });
    }
    expect(await node.answer("get k", { terminal: "full" })).toBe("0x7365637265740d");
    expect(await node.answer("list")).toContain("0x7365637265740d");
    await node.answer("put k hex:410001");
    expect([(await node.run("get k")).out, await node.answer("get k --hex")]).toEqual([
      "A\0\u0001",
      "410001",
    ]);
  });

  test("fills the positions of other store types", async () => {
    const log = await nodeWith("logstore");
    const rows = await nodeWith("rows");
    await log.answer("append content=a");
    expect(await log.answer("read limit=1")).toContain("content=a");
    await rows.answer("insert notes --new id=a=b rank=1");
    await rows.answer("update notes a=b rank=2");
    expect(await rows.answer("count notes rank=2")).toBe("1");
    expect(await rows.refusal("update notes rank=3")).toContain("nothing to change");
  });

  test("is the value of a pair after --", async () => {
    const node = await nodeWith("rows");
    await node.answer("insert --new rank=1 -- notes id=--a=b title=true limit=5");
    await node.answer('update notes rank=2 -- --a=b title=12 limit="x"');
    expect(await node.answer("get --json -- notes --a=b")).toMatch(/"title": ?"12"/);
    expect(await node.answer('count rank=2 -- notes title=12 limit="x"')).toBe("1");
    expect(await node.answer("list -- notes title.gte=1")).toContain("--a=b");
    await node.answer('update -- notes --a=b {"rank":3,"title":"a=b"}');
    expect(await node.answer("count notes rank=3 title=a=b")).toBe("1");
    await node.answer("insert --new -- other code=7");
    expect(await node.answer('count other code="7"')).toBe("1");
    await node.answer("update -- notes --a=b rank=4 title=4");
    const input = "insert -- notes rank=5 title=5\n".repeat(3);
    await node.answer("-", { input });
    expect(await node.answer("count -- notes rank.gte=4 title.gte=4")).toBe("4");
  });

  test("is literal after --, in a single command and in a script", async () => {
    const node = await nodeWith("kvstore");
    for (const text of TEXTS) {
      expect(await node.run(["put", "--", text, text])).toEqual({ code: 0, out: "", err: "" });
      expect((await node.run(["get", "--raw", "--", text])).out).toBe(text);
      expect((await node.run(["explain", "--", text])).code).toBe(0);
    }
    const values = [...TEXTS, "", "two\nlines", "a\ufffdb", "a\rb\r\n"];
    const lines = [
      ...values.map((text, at) => `put -- ${at} ${quoteWord(text)}`),
      ...values.map((_, at) => `get --json ${at}`),
    ];
    const { out } = await node.run("-", { input: lines.join("\n") });
    expect(
      out
        .trimEnd()
        .split("\n")
        .map((line): unknown => JSON.parse(line)),
    ).toMatchObject(values.map((value) => ({ value })));
  });
});

describe("empty input", () => {
  test("replaces and deletes nothing", async () => {
    const node = await nodeWith("kvstore");
    await node.answer("put secret hunter2");
    const lines = [
      "put secret -",
      "put - v",
      "delete --prefix - --yes",
      "store erase - --yes",
      "keeper add -",
      "team create other --keeper -",
      "cluster put secret -",
    ];
    for (const line of lines)
      expect(await node.run(line), line).toMatchObject({
        code: 2,
        err: expect.stringContaining("standard input is empty, so nothing was changed"),
      });
    expect((await node.run("put secret -")).err).toContain('write "" for an empty value');
    expect(await node.answer("get secret")).toBe("hunter2");
    await node.answer("put secret a=-");
    expect(await node.answer("list -")).toContain("a=-");
  });

  test("is neither attached nor appended", async () => {
    const log = await nodeWith("logstore");
    const rows = await nodeWith("rows");
    await rows.answer("insert notes --new id=a rank=1");
    expect((await rows.run("attach notes a photo - --new")).err).toContain("is empty");
    expect((await log.run("append -")).err).toContain("is empty");
    expect(await log.answer("count")).toBe("0");
  });

  test.skipIf(process.platform === "win32")(
    "is a value if it is a file, but not if it is a pipe",
    async () => {
      const node = await nodeWith("kvstore");
      const [pipe, file] = ["pipe", "file"].map((name) => join(temporaryDirectory(), name)) as [
        string,
        string,
      ];
      execFileSync("mkfifo", [pipe]);
      writeFileSync(file, "");
      await node.answer("put secret hunter2");
      const [refused] = await Promise.all([node.run(`put secret @${pipe}`), writeFile(pipe, "")]);
      expect(refused.err).toContain("is empty, so nothing was changed");
      expect(await node.answer("get secret")).toBe("hunter2");
      await node.answer(`put secret @${file}`);
      expect(await node.answer("get secret")).toBe("");
    },
  );
});
