import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { daemon } from "@lattice/proto";
import { describe, expect, test } from "vitest";
import { FakeNode } from "../fake-node.ts";
import { start, temporaryDirectory, type Run } from "../harness.ts";

const TAB = "\t";
const UP = "\u001b[A";
const CTRL_C = "\u0003";
const CTRL_D = "\u0004";

/** Removes colors and cursor movements. */
function visible(text: string): string {
  return text.replace(/\u001b\[[0-9;]*[A-Za-z]/g, "");
}

function nodeWithStore(): FakeNode {
  const node = new FakeNode();
  node.create({ name: "notes" });
  return node;
}

/** Opens a prompt on a full terminal. */
async function open(options: Parameters<typeof start>[1] = {}): Promise<Run> {
  const run = start([], { node: nodeWithStore(), terminal: "full", merge: true, ...options });
  await run.output.until((text) => visible(text).includes("> "));
  return run;
}

/** Types a line and waits for the next prompt. */
async function type(run: Run, line: string): Promise<string> {
  const from = run.output.text.length;
  run.input.write(`${line}\r`);
  await run.output.until((text) => /\nlattice\S*> $/.test(visible(text.slice(from)).replaceAll("\r", "")));
  return visible(run.output.text.slice(from)).replaceAll("\r", "");
}

async function leave(run: Run): Promise<void> {
  run.input.write(CTRL_D);
  expect(await run.exit).toBe(0);
}

describe("the REPL", () => {
  test("takes U+FFFD, but no invalid bytes", async () => {
    const run = await open();
    await type(run, "put -- k a\ufffdb");
    run.input.write(Buffer.from("put k gr\u00fcn", "latin1"));
    expect(await type(run, "")).toContain("the terminal has sent invalid UTF-8");
    expect(await type(run, "get k --hex")).toContain("61efbfbd62");
    await leave(run);
  });

  test("takes a long pasted value, and any text after --", async () => {
    const run = await open();
    const value = "it's a line of text\n".repeat(600);
    await type(run, `put -- @key "${value.replaceAll("\n", "\r")}"`);
    expect(await type(run, "get --json -- @key")).toContain(JSON.stringify(value));
    await leave(run);
  });

  test("runs commands, and exits at Ctrl-D", async () => {
    const run = await open();
    await type(run, "put hello world");
    expect(await type(run, "get hello")).toContain("\nworld\n");
    await leave(run);
    expect(run.output.text.endsWith("\n")).toBe(true);
  });

  test("exits at quit, and closes its embedded node", async () => {
    const run = start(["--embedded"], { terminal: "full", merge: true });
    await run.output.until((text) => visible(text).includes("lattice> "));
    run.input.write("quit\r");
    expect(await run.exit).toBe(0);
    expect(run.node.closeCount).toBe(1);
  });

  test.each(["SIGTERM", "SIGHUP"] as const)("exits at %s", async (name) => {
    const run = await open();
    run.signal(name);
    expect(await run.exit).toBe(0);
  });

  test("works on a dumb terminal", async () => {
    const run = start([], { node: nodeWithStore(), terminal: "dumb", merge: true });
    run.input.write("put a b\nget a\n");
    run.input.end();
    expect(await run.exit).toBe(0);
    expect(run.output.text).toContain("b\n");
    expect(run.output.text).not.toContain("\u001b");
  });

  test("says how to start a node if none is running", async () => {
    const node = new FakeNode();
    node.isRunning = false;
    const run = start([], { node, terminal: "full" });
    expect(await run.exit).toBe(1);
    expect(run.errors.text).toBe(
      `error: no node is running on ${run.dataDirectory}; start one with: lattice --daemon --data ${run.dataDirectory} (or add --embedded)\n`,
    );
  });
});

describe("Ctrl-C", () => {
  test("cancels the running command and nothing else", async () => {
    const node = nodeWithStore();
    const called = Promise.withResolvers<void>();
    node.called.set("Hang", called);
    const run = await open({ node });
    const calling = type(run, "hang");
    await called.promise;
    run.input.write(CTRL_C);
    expect(await calling).toContain("error: the call was cancelled");
    await type(run, "put a b");
    expect(await type(run, "get a")).toContain("\nb\n");
    await leave(run);
  });

  test("discards the typed line", async () => {
    const run = await open();
    run.input.write("put a wrong");
    await run.output.until((text) => visible(text).includes("wrong"));
    run.input.write(CTRL_C);
    await run.output.until((text) => /wrong\n[^]*lattice:a1b2> $/.test(visible(text).replaceAll("\r", "")));
    expect(await type(run, "get a")).toContain("not found");
    await leave(run);
  });
});

describe("background output", () => {
  test("of a stream appears above the prompt until the stream is stopped", async () => {
    const run = await open();
    await type(run, "put a 1");
    await type(run, "watch a");
    await run.output.until((text) => visible(text).includes("#1 ready"));
    expect(visible(run.output.text)).toContain("#1 put  a  1");
    expect(await type(run, "subs")).toContain("\n#1 watch a\n");
    await type(run, "put a 2");
    await run.output.until((text) => visible(text).includes("#1 put  a  2"));
    await type(run, "unsub 1");
    const before = run.output.text.length;
    await type(run, "put a 3");
    expect(visible(await type(run, "subs"))).not.toContain("#1");
    expect(run.output.text.slice(before)).not.toContain("#1 put");
    await leave(run);
  });

  test("of an event appears above the prompt, and the typed text is drawn again", async () => {
    const run = await open();
    run.input.write("get hel");
    await run.output.until((text) => visible(text).endsWith("get hel"));
    const from = run.output.text.length;
    run.node.emit({ kind: daemon.NodeEvent_Kind.PEER_CONNECTED, text: "alice is here\u001b[31m" });
    await run.output.until((text) => visible(text.slice(from)).endsWith("lattice:a1b2> get hel"));
    expect(visible(run.output.text.slice(from)).replaceAll("\r", "")).toBe(
      "* alice is here\\u001b[31m\nlattice:a1b2> get hel",
    );
    run.input.write("\r");
    await run.output.until((text) => visible(text).includes("error: not found"));
    await leave(run);
  });

  test("says once that a peer has come or gone, however many stores it shares", async () => {
    const run = await open();
    const { PEER_CONNECTED, PEER_DISCONNECTED, DISK_FULL } = daemon.NodeEvent_Kind;
    const peer = Uint8Array.of(1);
    for (const kind of [PEER_CONNECTED, PEER_DISCONNECTED])
      for (const store of [1, 2])
        run.node.emit({ kind, peer, storeId: Uint8Array.of(store), text: `${kind} in ${store}` });
    run.node.emit({ kind: DISK_FULL, text: "the disk is full" });
    await run.output.until((text) => text.includes("* the disk is full"));
    expect(run.output.text.match(/\d in \d/g)).toEqual([
      `${PEER_CONNECTED} in 1`,
      `${PEER_DISCONNECTED} in 2`,
    ]);
    await leave(run);
  });

  test("does not include frequent events", async () => {
    const run = await open();
    run.node.emit({ kind: daemon.NodeEvent_Kind.SYNCED, text: "synced" });
    run.node.emit({ kind: daemon.NodeEvent_Kind.DISK_FULL, text: "the disk is full" });
    await run.output.until((text) => text.includes("* the disk is full"));
    expect(run.output.text).not.toContain("synced");
    await leave(run);
  });
});

describe("the selected store", () => {
  const promptOf = async (node: FakeNode, options: Parameters<typeof start>[1] = {}) => {
    const run = await open({ node, ...options });
    const prompt = /lattice\S*> /.exec(visible(run.output.text))?.[0];
    await leave(run);
    return prompt;
  };

  test("is the only root store", async () => {
    const node = nodeWithStore();
    node.create({ parentId: node.stores[0]!.info.id });
    expect(await promptOf(node)).toBe("lattice:a1b2> ");
  });

  test("is empty if there are several", async () => {
    const node = nodeWithStore();
    node.create();
    expect(await promptOf(node)).toBe("lattice> ");
  });

  test("can be set in the environment", async () => {
    const node = nodeWithStore();
    node.create();
    expect(await promptOf(node, { env: { LATTICE_STORE: "e5" } })).toBe("lattice:e5f6> ");
  });

  test("is the last one used", async () => {
    const node = nodeWithStore();
    node.create({ name: "second" });
    const env = { LATTICE_DATA: temporaryDirectory() };
    const run = await open({ node, env });
    await type(run, "store use second");
    await leave(run);
    expect(await promptOf(node, { env })).toBe("lattice:e5f6> ");
    expect(await promptOf(node, { env: { ...env, LATTICE_STORE: "notes" } })).toBe("lattice:a1b2> ");
  });

  test("must exist if it is given as a flag", async () => {
    const run = start(["--store", "nowhere"], { node: nodeWithStore(), terminal: "full" });
    expect(await run.exit).toBe(1);
    expect(run.errors.text).toBe('error: there is no store "nowhere"\n');
  });
});

describe("the history", () => {
  const savedBy = (run: Run): string => readFileSync(join(run.dataDirectory, "history"), "utf8");

  test("is kept in a private file, without secrets and without the data of a store", async () => {
    const run = await open();
    for (const line of [
      "store use notes",
      "put bank hunter2",
      "get bank",
      "ptu bank hunter2",
      "hunter2",
      "store call put bank hunter2",
      "store list put bank hunter2",
      "store activity --key bank",
      "store erase bank",
      "explain bank",
      "team join good",
      "store list --json",
    ])
      await type(run, line);
    run.input.write('put bank "\r');
    await run.output.until((text) => visible(text).endsWith("… "));
    await type(run, 'store use hunter2"');
    await leave(run);
    expect(savedBy(run)).toBe("store use notes\nstore list --json\n");
    expect(statSync(join(run.dataDirectory, "history")).mode & 0o777).toBe(0o600);
  });

  test("has the lines with data while the prompt is open", async () => {
    const run = await open();
    await type(run, "put a b");
    await type(run, "get a");
    expect(await type(run, UP)).toContain("\nb\n");
    await leave(run);
  });

  test("keeps the lines of two open prompts", async () => {
    const env = { LATTICE_DATA: temporaryDirectory() };
    const first = await open({ env });
    const second = await open({ env });
    await type(first, "store list");
    await type(second, "subs");
    await Promise.all([leave(first), leave(second)]);
    expect(savedBy(first)).toBe("store list\nsubs\n");
  });

  test.each([[[]], [["--embedded", "store", "list"]]])(
    "loses the data that is already in its file, with the arguments %j",
    async (argv) => {
      const env = { LATTICE_DATA: temporaryDirectory() };
      const path = join(env.LATTICE_DATA, "history");
      writeFileSync(path, 'put bank hunter2\nstore list\nput pin "12\n34"\n', { mode: 0o644 });
      const run = start(argv, { node: nodeWithStore(), terminal: "dumb", env });
      run.input.end();
      expect(await run.exit).toBe(0);
      expect([savedBy(run), statSync(path).mode & 0o777]).toEqual(["store list\n", 0o600]);
    },
  );

  test.each([
    "teem join lattice2",
    "join lattice2",
    "lattice account join latticeaccount2",
    "keeper ad latticekeeper1",
    "lattice1",
  ])("omits the secret of the mistaken line %s…", async (start) => {
    const run = await open();
    await type(run, start + "a7".repeat(16));
    await type(run, "store use lattice2");
    expect(await type(run, UP + UP)).not.toContain("a7a7");
    await leave(run);
    expect(savedBy(run)).toBe("store use lattice2\n");
  });

  test("omits a secret on a continuation line", async () => {
    const run = await open();
    run.input.write("team join \\\r");
    await run.output.until((text) => visible(text).endsWith("… "));
    await type(run, "good");
    await type(run, "subs");
    expect(await type(run, UP + UP)).not.toContain("good");
    await leave(run);
    expect(savedBy(run)).toBe("subs\n");
  });

  test("is available again the next time", async () => {
    const env = { LATTICE_DATA: temporaryDirectory() };
    writeFileSync(join(env.LATTICE_DATA, "history"), "store list\nsubs\n");
    const run = await open({ env });
    expect(await type(run, UP + UP)).toContain("notes");
    await leave(run);
  });
});

describe("completion", () => {
  test.each([
    ["sto", "store "],
    ["store cr", "store create "],
    ["store use no", "store use notes "],
    ["store create --ro", "store create --root "],
    ["store create --type ex", "store create --type example:shelf "],
    ["peer invite --role re", "peer invite --role reader "],
    ["insp", "inspect "],
    ["get --store a1", "get --store a1b2c3d4 "],
    ["list --rev", "list --reverse "],
    ["list a lim", "list a limit="],
    ["help insp", "help inspect "],
    ["unsub al", "unsub all "],
  ])("of %s", async (typed, completed) => {
    const run = await open();
    run.input.write(typed + TAB);
    await run.output.until(
      (text) => visible(text).endsWith(`> ${completed}`) || visible(text).endsWith(completed),
    );
    run.input.write("\u0015");
    await leave(run);
  });
});
