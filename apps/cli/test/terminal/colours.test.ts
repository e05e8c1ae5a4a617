import { stripVTControlCharacters } from "node:util";
import { inProcessClient } from "@lattice/rpc";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { fakeHandlers } from "../../../../test/harness/nodes/fake-handlers.ts";
import { main } from "../../src/main.ts";
import { ProgressLine } from "../../src/terminal/progress-line.ts";
import { Progress } from "../../src/terminal/progress.ts";
import { streamConsole } from "../../src/terminal/console.ts";
import type { World } from "../../src/world.ts";
import { FakeNode } from "../fake-node.ts";
import { Input, Sink, start, temporaryDirectory } from "../harness.ts";

const ESCAPE = "\u001b[";

interface Told {
  readonly out: string;
  readonly err: string;
}

async function told(
  argv: readonly string[],
  { env = {}, isTerminal = false }: { env?: World["env"]; isTerminal?: boolean } = {},
): Promise<Told> {
  const node = new FakeNode();
  node.create({ name: "notes" });
  const input = new Input();
  const output = new Sink();
  const errors = new Sink();
  output.isTTY = isTerminal;
  errors.isTTY = isTerminal;
  await main({
    argv,
    env: { LATTICE_DATA: temporaryDirectory(), TERM: "xterm", ...env },
    input,
    output,
    errors,
    node: node.access,
    unread: new AbortController().signal,
    outliveReader: () => undefined,
    onSignal: () => () => undefined,
    interrupt: () => undefined,
  });
  return { out: output.text, err: errors.text };
}

describe("colours", () => {
  const HISTORY = ["store", "history"];

  test("are used on a terminal, and do not change the width of columns", async () => {
    const coloured = await told(HISTORY, { isTerminal: true });
    const plain = await told(HISTORY);
    expect(coloured.out).toContain(ESCAPE);
    expect(plain.out).not.toContain(ESCAPE);
    expect(stripVTControlCharacters(coloured.out)).toBe(plain.out);
    const [table, plainTable] = await Promise.all([
      told(["peer", "list"], { isTerminal: true }),
      told(["peer", "list"]),
    ]);
    expect(table.out).toContain(ESCAPE);
    expect(stripVTControlCharacters(table.out)).toBe(plainTable.out);
  });

  test.each([
    ["NO_COLOR", { NO_COLOR: "1" }, [], true, false],
    ["NO_COLOR, empty", { NO_COLOR: "" }, [], true, true],
    ["a dumb terminal", { TERM: "dumb" }, [], true, false],
    ["FORCE_COLOR in a pipe", { FORCE_COLOR: "1" }, [], false, true],
    ["FORCE_COLOR=0 on a terminal", { FORCE_COLOR: "0" }, [], true, false],
    ["NO_COLOR before FORCE_COLOR", { NO_COLOR: "1", FORCE_COLOR: "1" }, [], true, false],
    ["--color always in a pipe", { NO_COLOR: "1" }, ["--color", "always"], false, true],
    ["--color=never on a terminal", { FORCE_COLOR: "1" }, ["--color=never"], true, false],
  ] as const)("respect %s", async (_name, env, flags, isTerminal, expected) => {
    const { out } = await told([...HISTORY, ...flags], { env, isTerminal });
    expect(out.includes(ESCAPE)).toBe(expected);
  });

  test("are never used in JSON, whatever the flags", async () => {
    const { out } = await told([...HISTORY, "--json", "--color", "always"]);
    expect(out).not.toContain(ESCAPE);
  });

  test("mark errors, and an invalid choice of colours is an error", async () => {
    const { err } = await told(["get", "nothing", "--color", "always"]);
    expect(err).toBe(`${ESCAPE}1;31merror:${ESCAPE}0m not found\n`);
    expect((await told(["count", "--color", "purple"])).err).toBe(
      'error: --color: "purple" is not one of: auto, always, never\n',
    );
  });

  test("can be chosen for cluster commands too", async () => {
    const { err } = await told(["cluster", "get", "--color=always"]);
    expect(err).toContain(`${ESCAPE}1;31merror:`);
  });
});

describe("progress", () => {
  const terminal = () => Object.assign(new Sink(), { isTTY: true, columns: 20 });

  test("is drawn on a terminal, cut to its width, and removed before other output", () => {
    const errors = terminal();
    const output = new Sink();
    const console = streamConsole({ output, errors, env: {} });
    console.progress("a text that is longer than the line");
    expect(stripVTControlCharacters(errors.text)).toBe("\ra text that is long");
    console.out("done");
    console.out("twice");
    expect(stripVTControlCharacters(errors.text)).toBe("\ra text that is long\r");
    expect(output.text).toBe("done\ntwice\n");
  });

  test.each([
    ["a pipe", new Sink(), {}],
    ["a dumb terminal", terminal(), { TERM: "dumb" }],
  ])("is not written to %s", (_name, errors, env) => {
    const line = new ProgressLine({ errors, env });
    line.draw("waiting");
    line.erase();
    expect(errors.text).toBe("");
  });

  test("shows after a while what a command waits for, until it is stopped", async () => {
    const drawn: (string | undefined)[] = [];
    const seen = Promise.withResolvers<void>();
    const console = {
      ...streamConsole({ output: new Sink(), errors: new Sink(), env: {} }),
      progress: (text: string | undefined) => {
        drawn.push(text);
        seen.resolve();
      },
    };
    {
      using progress = new Progress(console, "store sync");
      progress.tell("store sync: 12 writes here");
      expect(drawn).toEqual([]);
      await seen.promise;
    }
    expect(drawn[0]).toMatch(/^store sync: 12 writes here … \d+ s$/);
    expect(drawn.at(-1)).toBeUndefined();
  });

  test("leaves a question on the screen, and returns after the answer", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const called = Promise.withResolvers<void>();
    const reply = Promise.withResolvers<never>();
    const joinAccount = () => {
      called.resolve();
      return reply.promise;
    };
    const connect = async () => inProcessClient(fakeHandlers({ node: { joinAccount } }));
    const access = { ...new FakeNode().access, connect };
    const { input, output, exit } = start(["account", "join", "link"], {
      access,
      terminal: "full",
      merge: true,
    });
    await output.until((text) => text.includes("[y/N]"));
    vi.advanceTimersByTime(2_000);
    expect(output.text).toMatch(/\[y\/N\] $/);

    input.write("y\r");
    await called.promise;
    vi.advanceTimersByTime(1_000);
    expect(output.text).toMatch(/joining the account and its teams … \d+ s$/);
    reply.reject(new Error("no peer"));
    await exit;
  });
});
