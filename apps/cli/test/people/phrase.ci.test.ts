/** How the command shows a recovery phrase and gets one, and where it must never appear. */
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { FakeNode, PHRASE } from "../fake-node.ts";
import { run, start, temporaryDirectory, type Run } from "../harness.ts";

const WORDS = PHRASE.split(" ");
const REMOVE = ["peer", "revoke", "--device", "laptop", "--yes"];
const SHOW = ["account", "phrase"];
const CTRL_C = "\u0003";
const CTRL_D = "\u0004";

function nodeWithStore(): FakeNode {
  const node = new FakeNode();
  node.create({ name: "notes" });
  return node;
}

function nodeWithPhrase(): FakeNode {
  const node = new FakeNode();
  node.unsavedPhrase = PHRASE;
  return node;
}

/** Types at a terminal, each time after the next prompt. */
class User {
  readonly #run: Run;
  #seen = 0;

  constructor(started: Run) {
    this.#run = started;
  }

  async answer(prompt: RegExp, keys: string | ((found: string) => string)): Promise<void> {
    const { output, input } = this.#run;
    await output.until((text) => prompt.test(text.slice(this.#seen)));
    const [, found = ""] = prompt.exec(output.text.slice(this.#seen))!;
    this.#seen = output.text.length;
    input.write(typeof keys === "string" ? keys : keys(found));
  }

  async typeWords(wordAt: (index: number) => string): Promise<void> {
    await this.answer(/Press Enter/, "\r");
    for (let count = 0; count < 3; count++)
      await this.answer(/Word (\d+) of your copy/, (place) => `${wordAt(Number(place) - 1)}\r`);
  }
}

describe("a new phrase", () => {
  test("leaves the device only after the right words are typed back, and shown only on the second screen", async () => {
    const started = start(SHOW, { node: nodeWithPhrase(), terminal: "full", merge: true });
    const user = new User(started);
    await user.typeWords(() => "wrong");
    await started.output.until((text) => /Word \d+ was wrong/.test(text));
    expect(started.node.phrases).toEqual([]);
    await user.typeWords((at) => ` ${WORDS[at]!.toUpperCase()}`);
    expect([await started.exit, started.node.phrases]).toEqual([0, [PHRASE]]);
    expect(started.output.text).toMatch(/1\. legal +2\. winner +3\. thank\n[^]*12\. yellow/);
    const lasting = started.output.text.replaceAll(/\u001b\[\?1049h[^]*?\u001b\[\?1049l/g, "");
    for (const word of WORDS) expect(lasting.toLowerCase()).not.toContain(word);
  });

  test("stays on the device at Ctrl-C, which restores the screen", async () => {
    const started = start(SHOW, { node: nodeWithPhrase(), terminal: "full", merge: true });
    await new User(started).answer(/Press Enter/, CTRL_C);
    expect([await started.exit, started.node.phrases]).toEqual([130, []]);
    expect(started.output.text).toContain("\u001b[?1049l");
  });

  test("needs --save-phrase without a terminal, which never overwrites a file", async () => {
    const node = nodeWithPhrase();
    const file = join(temporaryDirectory(), "words");
    expect((await run(SHOW, { node })).err).toContain("--save-phrase FILE");
    const saved = await run([...SHOW, "--save-phrase", file], { node });
    expect([saved.code, saved.out, readFileSync(file, "utf8")]).toEqual([0, "", `${PHRASE}\n`]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect((await run([...SHOW, "--save-phrase", file], { node })).err).toContain("already exists");
    expect(node.phrases).toEqual([PHRASE]);
    expect((await run([...SHOW, "--save-phrase", "-"], { node })).out).toBe(`${PHRASE}\n`);
  });
});

describe("an existing phrase", () => {
  test("comes from a file, standard input or the environment, and only if it is asked for", async () => {
    const node = nodeWithStore();
    const file = join(temporaryDirectory(), "words");
    writeFileSync(file, `${WORDS.join("\r\n")}\r\n`);
    const env = { LATTICE_PHRASE: PHRASE };
    await run([...REMOVE, "--phrase-file", file], { node });
    await run([...REMOVE, "--phrase-file", "-"], { node, input: PHRASE });
    await run([...REMOVE, "--phrase"], { node, env });
    await run(REMOVE, { node, env });
    expect(node.phrases).toEqual([PHRASE, PHRASE, PHRASE, undefined]);
  });

  test.each([
    ["no terminal", [...REMOVE, "--phrase"]],
    ["is empty", [...REMOVE, "--phrase-file", "-"]],
    ["cannot be an argument", [...REMOVE, "--phrase", ...WORDS]],
    ["cannot be an argument", [...REMOVE, `--phrase-file=${PHRASE}`]],
    ["cannot be an argument", ["account", "save", "--phrase", PHRASE]],
    ["cannot be an argument", ["team", "join", "latticelink1", PHRASE]],
  ])("is refused without repeating it: %s (%#)", async (text, words) => {
    const node = nodeWithStore();
    const { err } = await run(words, { node });
    expect([err, node.phrases]).toEqual([expect.stringContaining(text), []]);
    expect(err).not.toContain(WORDS[0]);
  });

  test.each(["full", "dumb"] as const)(
    "stays out of the prompt's history on a %s terminal",
    async (terminal) => {
      const started = start([], { node: nodeWithStore(), terminal, merge: true });
      const user = new User(started);
      const prompt = /lattice:a1b2>/;
      const line = `${REMOVE.join(" ")} --phrase`;
      await user.answer(prompt, "count\r");
      await user.answer(/0\n[^]*lattice:a1b2>/, `${line}\r`);
      await user.answer(/Recovery phrase/, CTRL_C);
      await user.answer(prompt, `${line}\r`);
      await user.answer(/Recovery phrase/, `${PHRASE}\r`);
      await started.output.until((text) => /not a member\n[^]*lattice:a1b2>/.test(text));
      expect(started.output.text).not.toContain(WORDS[0]);
      await user.answer(prompt, `${PHRASE}\r`);
      await user.answer(/unknown command[^]*lattice:a1b2>/, `${line} ${PHRASE}\r`);
      await user.answer(/cannot be an argument[^]*lattice:a1b2>/, "");
      if (terminal === "full") started.input.write(CTRL_D);
      else started.input.end();
      expect([await started.exit, started.node.phrases]).toEqual([0, [PHRASE]]);
      if (terminal === "full")
        expect(readFileSync(join(started.dataDirectory, "history"), "utf8")).toBe(`${line}\n`);
    },
  );
});
