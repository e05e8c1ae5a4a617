import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { LatticeError } from "@lattice/model";
import { describe, expect, test } from "vitest";
import { FakeNode } from "./fake-node.ts";
import { run, start, temporaryDirectory } from "./harness.ts";

function nodeWithStore(): FakeNode {
  const node = new FakeNode();
  node.create({ name: "notes" });
  return node;
}

describe("a single command", () => {
  test("prints its answer to stdout and exits with 0", async () => {
    const node = nodeWithStore();
    expect(await run(["put", "hello", "world"], { node })).toEqual({ code: 0, out: "", err: "" });
    expect(await run(["get", "hello"], { node })).toEqual({ code: 0, out: "world\n", err: "" });
  });

  test("prints the id of a store that it creates", async () => {
    const node = new FakeNode();
    const created = await run(["store", "create", "--root"], { node });
    expect(created).toEqual({ code: 0, out: "a1b2c3d4-0000-0000-0000-000000000000\n", err: "" });
    expect((await run(["--store", created.out.trim(), "count"], { node })).out).toBe("0\n");
  });

  test("exits with 1 if the node reports an error, and with 2 if the arguments are invalid", async () => {
    const node = nodeWithStore();
    expect(await run(["get", "nothing"], { node })).toEqual({ code: 1, out: "", err: "error: not found\n" });
    expect(await run(["put", "x"], { node })).toMatchObject({ code: 2, out: "" });
    expect(await run(["store", "crate"], { node })).toMatchObject({ code: 2, out: "" });
    expect(await run(["--frobnicate"], { node })).toMatchObject({ code: 2, out: "" });
  });

  test("prints errors in JSON on request", async () => {
    const { code, out, err } = await run(["get", "nothing", "--json"], { node: nodeWithStore() });
    expect({ code, out }).toEqual({ code: 1, out: "" });
    expect(JSON.parse(err)).toEqual({ error: { code: "not-found", message: "not found" } });
  });

  test("prints notes separately from the answer", async () => {
    const node = nodeWithStore();
    await run(["put", "c/x", "v"], { node });
    expect(await run(["get", "c/x"], { node })).toEqual({
      code: 0,
      out: "v\n",
      err: "note: conflicted: see inspect\n",
    });
  });

  test("shortens long values only on a terminal, and says how to see them", async () => {
    const node = nodeWithStore();
    const long = "x".repeat(2_000);
    await run(["put", "long", long], { node });
    await run(["put", "short", "v"], { node });
    const onTerminal = { node, terminal: "full", env: { NO_COLOR: "1" } } as const;
    const cut = await run(["list"], onTerminal);
    expect(cut.out).toContain(`long   ${"x".repeat(160)}… (2000 bytes)\n`);
    expect(cut.err).toBe("note: long values are shortened; --verbose shows everything\n");
    expect((await run(["list", "sh"], onTerminal)).err).toBe("");
    expect((await run(["get", "long"], onTerminal)).out).toBe(`${long}\n`);
    for (const whole of [
      await run(["list"], { node }),
      await run(["list", "--verbose"], onTerminal),
      await run(["list", "--json"], onTerminal),
    ]) {
      expect(whole.out).toContain(long);
      expect(whole.err).toBe("");
    }
  });

  test("prints the node's warnings separately from the answer", async () => {
    const node = nodeWithStore();
    node.storeWarnings = ["this computer's clock is 1 hour ahead"];
    const err = "warning: this computer's clock is 1 hour ahead\n";
    expect(await run(["put", "k", "v"], { node })).toEqual({ code: 0, out: "", err });
    expect(await run(["get", "k"], { node })).toEqual({ code: 0, out: "v\n", err });
    const inJson = await run(["get", "k", "--json"], { node });
    expect(JSON.parse(inJson.err)).toEqual({ warning: "this computer's clock is 1 hour ahead" });
    expect((await run(["team", "join", "good"], { node })).err).toContain(err);
  });

  test("upgrades a store only with --yes if members would have to wait", async () => {
    const node = nodeWithStore();
    const plain = await run(["store", "upgrade"], { node });
    expect(plain).toMatchObject({ code: 1, out: "" });
    expect(plain.err).toContain("alice may not see new data");
    const dry = await run(["store", "upgrade", "--dry-run"], { node });
    expect(dry).toMatchObject({
      code: 0,
      out: "schema  1 -> 2\nalice   must update first; shows old values until its software is updated\n",
    });
    expect(node.upgradeCount).toBe(0);
    expect((await run(["store", "upgrade", "--yes"], { node })).out).toBe(dry.out);
    expect(node.upgradeCount).toBe(1);
    expect(node.hasAcceptedChanges).toBe(false);
    await run(["store", "upgrade", "--accept-changes", "--yes"], { node });
    expect(node.hasAcceptedChanges).toBe(true);
  });

  test("can read a value from stdin and print it unchanged", async () => {
    const node = nodeWithStore();
    const input = "no line end, \u0000 and \u001b[31m";
    expect((await run(["put", "k", "-"], { node, input })).code).toBe(0);
    expect(await run(["get", "k", "--raw"], { node })).toEqual({ code: 0, out: input, err: "" });
    expect((await run(["put", "--value=-", "--", "named"], { node, input: "x" })).code).toBe(0);
    expect((await run(["get", "named"], { node })).out).toBe("x\n");
    expect((await run(["put", "literal", "text:-"], { node, input: "not read" })).code).toBe(0);
    expect((await run(["get", "literal"], { node })).out).toBe("-\n");
  });

  test("fails with --raw if there is no value, or more than one", async () => {
    const node = nodeWithStore();
    expect(await run(["get", "nothing", "--raw"], { node })).toEqual({
      code: 1,
      out: "",
      err: "error: not found\n",
    });
    expect((await run(["list", "--raw"], { node })).err).toBe(
      "error: --raw works only for an answer with a single value\n",
    );
  });

  test("uses the store from the flag, then from the environment, then the only one", async () => {
    const node = nodeWithStore();
    await run(["put", "k", "first"], { node });
    node.create({ name: "second" });
    await run(["put", "k", "second", "--store", "second"], { node });
    const env = { LATTICE_STORE: "second" };
    expect((await run(["get", "k"], { node, env })).out).toBe("second\n");
    expect((await run(["get", "k", "--store=notes"], { node, env })).out).toBe("first\n");
    expect((await run(["get", "k"], { node })).err).toBe(
      'error: "get" may be a method of a store, but there are several stores; choose one with --store or LATTICE_STORE (see: store list)\n',
    );
  });

  test("works without a node if it needs none", async () => {
    const node = new FakeNode();
    node.isRunning = false;
    expect(await run(["help", "store", "create"], { node })).toMatchObject({ code: 0, err: "" });
    expect(await run(["help"], { node })).toMatchObject({ code: 0, err: "" });
    expect(await run(["stroe", "list"], { node })).toMatchObject({
      code: 2,
      err: 'error: unknown command "stroe"; did you mean "store"?\n',
    });
    expect((await run(["node", "status"], { node })).err).toMatch(
      /^error: no node is running on .*lattice --daemon/,
    );
  });

  test("runs its own node with --embedded", async () => {
    const node = nodeWithStore();
    node.isRunning = false;
    const argv = ["--embedded", "--listen", "127.0.0.1:4001", "count"];
    const env = { LATTICE_DATA: temporaryDirectory() };
    writeFileSync(join(env.LATTICE_DATA, "identity.key"), "");
    expect(await run(argv, { node, env })).toEqual({ code: 0, out: "0\n", err: "" });
    expect(node.opened).toMatchObject([{ listen: [{ host: "127.0.0.1", port: 4001 }] }]);
    expect(node.closeCount).toBe(1);
  });

  test.each([
    ["SIGINT", 130],
    ["SIGHUP", 129],
    ["SIGTERM", 0],
  ] as const)("with a stream runs until %s, and exits with %i", async (signal, code) => {
    const node = nodeWithStore();
    await run(["put", "a", "1"], { node });
    const started = start(["watch", "--json"], { node });
    await started.output.until((text) => text.includes("ready"));
    await run(["put", "a", "2"], { node });
    await started.output.until((text) => text.split("\n").length > 3);
    started.signal(signal);
    expect(await started.exit).toBe(code);
    const lines = started.output.text.trimEnd().split("\n");
    expect(lines.map((line) => (JSON.parse(line) as { kind: string }).kind)).toEqual(["put", "ready", "put"]);
  });

  test("with a stream ends when its output is no longer read", async () => {
    const started = start(["watch"], { node: nodeWithStore() });
    await started.output.until((text) => text.includes("ready"));
    started.stopReading();
    expect(await started.exit).toBe(0);
  });

  test("keeps its exit code when its output is no longer read", async () => {
    const node = nodeWithStore();
    const gone = start(["get", "nothing"], { node });
    const there = start(["put", "a", "b"], { node });
    for (const each of [gone, there]) each.stopReading();
    expect(await Promise.all([gone.exit, there.exit])).toEqual([1, 0]);
  });

  test.each([
    [["store", "use", "notes"], "export LATTICE_STORE=STORE"],
    [["unsub", "all"], "press Ctrl-C to end"],
    [["quit"], "end its process"],
  ])("is rejected if it could affect only later commands: %j", async (argv, instead) => {
    const { code, out, err } = await run(argv, { node: nodeWithStore() });
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain(
      `"${argv.slice(0, 2).join(" ").replace(" all", "")}" works only at the prompt and in scripts; `,
    );
    expect(err).toContain(instead);
    expect(await run([...argv, "--help"])).toMatchObject({ code: 0, err: "" });
  });

  test('prints the store for "store use --json"', async () => {
    const { code, out } = await run(["store", "use", "notes", "--json"], { node: nodeWithStore() });
    expect([code, JSON.parse(out)]).toEqual([0, expect.objectContaining({ name: "notes" })]);
  });

  test.each([
    [["invite"], 'unknown command "invite"; did you mean "peer invite"?'],
    [["team", "invite"], 'unknown command "team invite"; did you mean "peer invite"?'],
    [["team", "status"], 'unknown command "team status"; did you mean "store status"?'],
    [["team", "delete"], 'did you mean "team destroy" or "team leave"?'],
    [["team", "members"], 'unknown command "team members"; "team --help" lists its commands'],
    [["lattice", "get", "a"], 'leave out "lattice" here'],
    [["gte", "a"], 'unknown command "gte"; did you mean "get"?'],
    [["help", "peer", "invit"], 'unknown command "peer invit"; did you mean "invite"?'],
    [["--jsn", "list"], 'unknown flag --jsn; did you mean "--json"?'],
    [["list", "--stor", "notes"], 'unknown flag --stor; did you mean "--store"?'],
    [
      ["join\u00a0lattice1secret"],
      '"join" and the next argument are one word: type a normal space between them',
    ],
    [["list", "--store\u00a0notes"], '"--store" and the next argument are one word'],
  ])("gets a suggestion for %j", async (argv, text) => {
    const { code, err } = await run(argv, { node: nodeWithStore() });
    expect(code).toBe(2);
    expect(err).toContain(text);
    expect(err).not.toContain("secret");
  });

  test("fails if a sync reaches no member, and says why", async () => {
    const node = nodeWithStore();
    expect(await run(["store", "sync"], { node })).toMatchObject({ code: 0, err: "" });
    node.synced = node.synced.filter(({ error = "" }) => error !== "");
    expect(await run(["store", "sync"], { node })).toMatchObject({
      code: 1,
      err: "error: could not sync with any member; 22222222: cannot be reached\n",
    });
    node.synced = [{ ...node.synced[0]!, same: true, error: "it shows old values" }];
    expect(await run(["store", "sync"], { node })).toMatchObject({
      code: 0,
      out: expect.stringContaining("it shows old values") as string,
    });
    node.synced = [];
    expect(await run(["store", "sync", "--json"], { node })).toEqual({
      code: 1,
      out: '{"peers":[],"warnings":[],"missing":[]}\n',
      err: expect.stringContaining("this store has no other members yet") as string,
    });
  });

  test("fails if its call is cancelled", async () => {
    const node = nodeWithStore();
    const called = Promise.withResolvers<void>();
    node.called.set("Hang", called);
    const started = start(["hang"], { node });
    await called.promise;
    started.signal("SIGINT");
    expect(await started.exit).toBe(130);
    expect(started.errors.text).toBe("error: the call was cancelled\n");
  });
});

describe("a script", () => {
  test("prints only the answers", async () => {
    const input = "# a comment\nstore create --root\nput hello world\n\nget hello\n";
    const node = new FakeNode();
    expect(await run(["-"], { node, input })).toEqual({ code: 0, out: "world\n", err: "" });
    expect(await run([], { node, input: "get hello" })).toEqual({ code: 0, out: "world\n", err: "" });
    expect(await run(["--embedded"], { node, input: "get hello" })).toEqual({
      code: 0,
      out: "world\n",
      err: "",
    });
  });

  test("stops at the first line that fails, and reports its number", async () => {
    const input = "put a b\n\nget nothing\nput never x\n";
    const node = nodeWithStore();
    expect(await run(["-"], { node, input })).toEqual({
      code: 1,
      out: "",
      err: "error: line 3: not found\n",
    });
    expect((await run(["count"], { node })).out).toBe("1\n");
  });

  test("fails at an invalid line", async () => {
    expect(await run([], { node: nodeWithStore(), input: "put 'x\n" })).toEqual({
      code: 1,
      out: "",
      err: "error: line 1: a quote (') is not closed\n",
    });
    const { err } = await run(["--json"], { node: nodeWithStore(), input: "count\nput x\n" });
    expect(JSON.parse(err)).toMatchObject({ error: { code: "invalid-argument", line: 2 } });
  });

  test("continues a line after an open quote or a final backslash, and still counts lines correctly", async () => {
    const node = nodeWithStore();
    const input = "put a 'one\ntwo'\nget \\\n a\nget nothing\n";
    expect(await run([], { node, input })).toEqual({
      code: 1,
      out: "one\ntwo\n",
      err: "error: line 5: not found\n",
    });
  });

  test.each(["utf8", "utf16le"] as const)("is read as Windows saves it in %s", async (encoding) => {
    const node = nodeWithStore();
    const input = Buffer.from("\ufeff# Grüße\r\nput a 'grün\r\nund gut'\r\nget a", encoding);
    expect(await run(["-"], { node, input })).toEqual({ code: 0, out: "grün\nund gut\n", err: "" });
  });

  test("fails at the first line that is not text", async () => {
    const node = nodeWithStore();
    for (const [text, encoding, line] of [
      ["# Grüße\nput a 'gr\u00fcn\nget a", "latin1", 2],
      ["count\n", "utf16le", 1],
    ] as const) {
      const { code, out, err } = await run([], { node, input: Buffer.from(text, encoding) });
      expect({ code, out }).toEqual({ code: 1, out: "" });
      expect(err).toContain(`error: line ${line}: the script is not UTF-8 text: save it as UTF-8`);
    }
  });

  test("ends at quit", async () => {
    const input = "count\nquit\nget nothing\n";
    expect(await run([], { node: nodeWithStore(), input })).toEqual({ code: 0, out: "0\n", err: "" });
  });

  test.each([
    ["SIGINT", 130],
    ["SIGTERM", 0],
  ] as const)("runs as long as its streams; %s ends it with exit code %i", async (signal, code) => {
    const node = nodeWithStore();
    const started = start([], { node, input: "watch\nput a 1\n" });
    await started.output.until((text) => text.includes("#1 put  a  1"));
    // The script ends within one turn of the event loop after its input.
    await finished(started.input);
    await nextTurn();
    started.signal(signal);
    expect(await started.exit).toBe(code);
  });

  test("fails if one of its streams fails", async () => {
    const node = nodeWithStore();
    const started = start([], { node, input: "watch\n" });
    await started.output.until((text) => text.includes("ready"));
    node.failStreams(new LatticeError("closed", "the node was closed"));
    expect(await started.exit).toBe(1);
    expect(started.errors.text).toBe("#1 failed: the node was closed\n");
  });

  test("stops when its output is no longer read", async () => {
    const node = nodeWithStore();
    const script = start(["-"], { node, terminal: "dumb" });
    script.input.write("count\n");
    await script.output.until((text) => text === "0\n");
    script.stopReading();
    script.input.end("\n# a comment\nput a b\n");
    expect(await script.exit).toBe(1);
    expect(script.errors.text).toBe(
      "error: line 4: the output was closed: the rest of the script was not run\n",
    );
    expect((await run(["count"], { node })).out).toBe("0\n");
  });

  test("fails if it is interrupted before its end", async () => {
    const script = start(["-"], { node: nodeWithStore(), terminal: "dumb" });
    script.input.write("count\n");
    await script.output.until((text) => text === "0\n");
    script.signal("SIGTERM");
    expect(await script.exit).toBe(1);
  });

  test("fails if no node is running", async () => {
    const node = new FakeNode();
    node.isRunning = false;
    expect(await run([], { node, input: "store list\n" })).toMatchObject({ code: 1, out: "" });
  });
});

describe("the daemon", () => {
  test.each(["SIGINT", "SIGTERM"] as const)("reports that it is ready, and stops at %s", async (signal) => {
    const started = start(["--daemon", "--listen", "[::]:7", "--no-web"], {});
    await started.output.until((text) => text.endsWith("\n"));
    expect(started.output.text).toBe(`lattice: node 00070e15 ready, data ${started.dataDirectory}\n`);
    expect(started.node.closeCount).toBe(0);
    started.signal(signal);
    expect(await started.exit).toBe(0);
    expect(started.node.closeCount).toBe(1);
    expect(started.node.opened).toEqual([
      {
        dataDirectory: started.dataDirectory,
        listen: [{ host: "::", port: 7 }],
        typeModules: [],
        log: expect.any(Function),
        isStopped: expect.any(Function),
      },
    ]);
  });

  test("prints the link to its page after that, at a terminal", async () => {
    const started = start(["--daemon", "--web", "81"], { terminal: "full" });
    await started.output.until((text) => text.includes("web"));
    expect(started.output.text).toMatch(
      /ready, data [^\n]+\nlattice: web http:\/\/localhost:81\/\?token=code\n$/,
    );
    started.signal("SIGTERM");
    expect(await started.exit).toBe(0);
  });

  test.each([
    [[], "web http://localhost:81 (for a link that signs you in, run: lattice node link"],
    [["--json"], '"web":"http://localhost:81"'],
  ])("puts only the address of its page into a log, with the flags %j", async (flags, line) => {
    const started = start(["--daemon", "--web", "81", ...flags], {});
    await started.output.until((text) => text.includes("localhost"));
    started.signal("SIGTERM");
    expect(await started.exit).toBe(0);
    expect(started.output.text).toContain(line);
    expect(started.output.text).not.toContain("token");
  });

  test("shares that rule with an embedded node that has a page", async () => {
    const embedded = await run(["--embedded", "--web", "82", "node", "types"]);
    expect(embedded.err).toMatch(/^lattice: web http:\/\/localhost:82 \(for a link [^\n]+\)\n$/);
    expect((await run(["--embedded", "node", "types"])).err).toBe("");
  });

  test("logs warnings to stderr, one per line, and continues", async () => {
    const node = new FakeNode();
    node.warnings = ["no a:one: it is\ngone", "another"];
    const started = start(["--daemon", "--types", "./one.js", "--types=two", "--log-format=text"], { node });
    await started.output.until((text) => text.includes("ready"));
    started.signal("SIGTERM");
    expect(await started.exit).toBe(0);
    expect(started.errors.text).toMatch(
      /^\S+Z warn  warning no a:one: it is[^\n]*gone\n\S+Z warn  warning another\n$/,
    );
    expect(node.opened).toMatchObject([{ typeModules: ["./one.js", "two"] }]);
  });
});

test("--version and --help work without a node", async () => {
  expect((await run(["--version"])).out).toMatch(/^\d+\.\d+\.\d+\n$/);
  const help = await run(["--help"]);
  expect(help).toMatchObject({ code: 0, err: "" });
  expect(help.out).toContain("team create");
});
