/** A log in a shell pipeline: lines go in, and a script takes each entry out once. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { describe, expect, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { RealNode } from "../real-node.ts";

interface Printed {
  readonly entries: { content: unknown; cursor: unknown }[];
  readonly added: { content: string }[];
  readonly is_reset: boolean;
  readonly resume: string;
}

async function withLog(node: RealNode): Promise<RealNode> {
  await node.answer("store create main --root --type logstore");
  return node;
}

async function json(node: RealNode, line: string): Promise<Printed> {
  return JSON.parse((await node.answer(`${line} --json`)).split("\n").at(-1)!) as Printed;
}

async function contents(node: RealNode): Promise<unknown[]> {
  return (await json(node, "read")).entries.map(({ content }) => content);
}

describe("--lines", () => {
  test("writes an entry for each line of a pipe or a file, and a dash alone writes one", async () => {
    await using node = await withLog(await RealNode.open());
    const input = Buffer.from("a\r\n\n@x\n\xff\nlast", "latin1");
    expect(await node.run("append --lines", { input })).toEqual({ code: 0, out: "", err: "" });
    expect(await node.answer("append --lines - --json", { input: "" })).toBe('{"count":0}');
    const file = join(node.runtime.dataDirectory, "lines");
    writeFileSync(file, "f\ng\n");
    expect(await node.answer(`append --lines @${file} --json`)).toBe('{"count":2}');
    await node.answer("append -", { input: "x\ny\n" });
    for (const word of ["text", `@${file}.missing`])
      expect(await node.run(`append --lines ${word}`)).toMatchObject({ code: 2 });
    expect(await contents(node)).toEqual(["a", "", "@x", { base64: "/w==" }, "last", "f", "g", "x\ny\n"]);
  });

  test("writes lines as they arrive, and says how many after a signal", async () => {
    await using node = await withLog(await RealNode.open());
    const run = node.start(["append", "--lines"], { terminal: "dumb" });
    run.input.write("one\ntw");
    await until(async () => (await contents(node)).length === 1);
    run.input.write("o\nunfinished");
    await until(async () => (await contents(node)).length === 2);
    run.signal("SIGINT");
    expect(await run.exit).toBe(130);
    expect(run.errors.text).toContain("interrupted; lines 1 to 2 are written, and no later one");
    expect(await contents(node)).toEqual(["one", "two"]);
  });

  test.each([600 << 10, 3 << 20])("stops at a line of %i bytes, and says where to go on", async (bytes) => {
    await using node = await withLog(await RealNode.open());
    const refusal = await node.refusal("append --lines", { input: `a\nb\n${"x".repeat(bytes)}\nd\n` });
    expect(refusal).toMatch(
      /^error: line 3: .*; lines 1 to 2 are written, and no later one: continue from line 3\n$/,
    );
    expect(await contents(node)).toEqual(["a", "b"]);
  });

  test("names the lines that the node has not answered", async () => {
    await using node = await withLog(await RealNode.open());
    const pipeline = () => Promise.reject(new LatticeError("unavailable", "the node has stopped"));
    expect(await node.refusal("append --lines", { input: "a\nb\n", store: { pipeline } })).toContain(
      "the node has stopped; lines 1 to 2 may be written",
    );
  });

  test("works without a pipeline, as in a cluster", async () => {
    await using node = await withLog(await RealNode.open());
    const pipeline = () => Promise.reject(new LatticeError("unimplemented", "not in a cluster"));
    await node.answer("append --lines", { input: "a\nb\n", store: { pipeline } });
    expect(await contents(node)).toEqual(["a", "b"]);
  });
});

describe("a token", () => {
  test("comes back as it was printed, in text and JSON, and over HTTP", async () => {
    const node = await withLog(await RealNode.serving("ann", { web: { port: 0 } }));
    await node.answer("append a");
    const inText = /^entry +a .*\nready\nresume +(\S+)$/.exec(await node.answer("follow 1 --once"))![1]!;
    expect(await node.answer("follow --once --verbose")).toContain(`ready  ${inText}\n`);
    expect((await json(node, "follow --once")).resume).toBe(inText);
    expect((await json(node, "changes")).resume).toBe(inText);
    await node.answer("append b");

    const hex = Buffer.from(inText, "base64url").toString("hex");
    for (const word of [inText, `base64:${inText}`, `hex:${hex}`])
      expect(await node.answer(`follow --once --resume ${word}`)).toMatch(/^entry +b .*\nready\nresume/);
    expect(await node.answer(`changes --resume ${inText}`)).toMatch(/^added +b .* ann .*\nresume +\S+$/);
    for (const method of ["follow", "changes"])
      expect(await node.refusal(`${method} --resume null`)).toContain("invalid cursor");

    const token = readFileSync(join(node.runtime.dataDirectory, "lattice.token"), "utf8").trim();
    const headers = { authorization: `Bearer ${token}`, "last-event-id": inText };
    const reply = await fetch(new URL("/api/LogStore/Changes?store=main", node.runtime.web!.url), {
      headers,
    });
    expect((await reply.text()).match(/"content":"[^"]*"|event: end/g)).toEqual([
      '"content":"Yg=="',
      "event: end",
    ]);
  });

  test("of a watch of keys comes back too", async () => {
    await using node = await RealNode.open();
    await node.answer("store create main --root");
    const watch = async (...flags: string[]): Promise<{ kind: string; resume: string }[]> => {
      const run = node.start(["watch", "--json", ...flags]);
      await run.output.until((text) => text.includes("ready"));
      run.signal("SIGTERM");
      await run.exit;
      return JSON.parse(`[${run.output.text.trimEnd().replaceAll("\n", ",")}]`) as [];
    };
    const [ready] = await watch();
    await node.answer("put a 1");
    expect((await watch("--resume", ready!.resume)).map(({ kind }) => kind)).toEqual(["put", "ready"]);
  });

  test("of an entry pages on as it was printed", async () => {
    await using node = await withLog(await RealNode.open());
    await node.answer("append --lines", { input: "a\nb\n" });
    const inJson = JSON.stringify((await json(node, "read")).entries[0]!.cursor);
    const inText = /hex:\w+/.exec(await node.answer("read --verbose"))![0];
    for (const word of [inJson, inText])
      expect((await json(node, `read --cursor ${word}`)).entries).toMatchObject([{ content: "b" }]);
  });

  test("outlasts a checkpoint, and gives a reset if that has dropped entries", async () => {
    await using node = await withLog(await RealNode.open());
    await node.answer("store create events --type logstore --window 30d");
    const step = async (resume: string, input: string): Promise<Printed> => {
      await node.answer("append --lines --store events", { input });
      await node.answer("store erase --store events --yes");
      return await json(node, `changes --store events --resume ${resume}`);
    };
    const kept = await step((await json(node, "changes --store events")).resume, "a\n");
    expect(kept).toMatchObject({ added: [{ content: "a" }], is_reset: false });
    await node.answer("retain last=1 --store events");
    expect(await step(kept.resume, "b\nc\n")).toMatchObject({ added: [{ content: "c" }], is_reset: true });
  });

  test("of an entry shows a gap only if a checkpoint may have dropped later ones", async () => {
    await using node = await withLog(await RealNode.open());
    await node.answer("store create events --type logstore --window 30d");
    const read = (flags = "") => json(node, `read --store events ${flags}`.trim());
    const afterFirst = async () => `--cursor ${JSON.stringify((await read()).entries[0]!.cursor)}`;
    await node.answer("append --lines --store events", { input: "a\nb\nc\nd\n" });
    const afterA = await afterFirst();
    await node.answer("retain last=2 --store events");
    await node.answer("store erase --store events --yes");
    expect(await read(`${afterA} --all --limit 1`)).toMatchObject({ entries: { length: 2 }, gap: true });
    expect(await read(await afterFirst())).toMatchObject({ entries: [{ content: "d" }], gap: false });
  });
});
