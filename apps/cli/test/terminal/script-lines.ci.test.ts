import { Readable } from "node:stream";
import fc from "fast-check";
import { expect, test } from "vitest";
import { quoteWord } from "../../src/line/quote.ts";
import { tokenize } from "../../src/line/tokenizer.ts";
import { scriptLines } from "../../src/modes/script-lines.ts";

async function commandsOf(script: string, partLength: number): Promise<string[]> {
  const bytes = Buffer.from(script);
  const parts = Array.from({ length: Math.ceil(bytes.length / partLength) }, (_, at) =>
    bytes.subarray(at * partLength, (at + 1) * partLength),
  );
  const commands: string[] = [];
  for await (const lines of scriptLines(Readable.from(parts), new AbortController().signal))
    commands.push(...lines.map(({ text }) => text));
  return commands;
}

test("property: quoted values survive any line ending and any cut of the input", async () => {
  const value = fc.string({ unit: fc.constantFrom(..."a '\"\\\n#é") });
  const ending = fc.constantFrom("\n", "\r\n", "\r");
  await fc.assert(
    fc.asyncProperty(
      fc.array(value),
      ending,
      fc.integer({ min: 1, max: 9 }),
      async (values, end, partLength) => {
        const script = values.map((text) => `put \\\n"k\\\n" ${quoteWord(text)}\n`).join("");
        const commands = await commandsOf(script.replaceAll("\n", end), partLength);
        expect(commands.map(tokenize)).toEqual(values.map((text) => ["put", "k", text]));
      },
    ),
  );
});

test.each([
  ["put 'a\rb\r\nc\r'\n", ["a\rb\r\nc\r"]],
  ["put 'a\rb'", ["a\rb"]],
  ["put 'a\rb\r\nc'\r\nput 'd\r\ne'", ["a\rb\nc", "d\ne"]],
])("the script %j keeps the carriage returns that are not its line endings", async (script, values) => {
  for (const partLength of [1, 2, 100])
    expect((await commandsOf(script, partLength)).map(tokenize)).toEqual(values.map((text) => ["put", text]));
});

test.each([
  ["a quoted value", "a line of text that has an ordinary length\n"],
  ["one line", "a part of a line that has no ordinary length"],
])("%s costs as much as the same text in ten commands", async (_, line) => {
  const costOf = async (commandCount: number): Promise<number> => {
    const script = `put k '${line.repeat(20_000 / commandCount)}'\n`.repeat(commandCount);
    const before = process.cpuUsage();
    expect((await commandsOf(script, 1_024)).map(tokenize)).toHaveLength(commandCount);
    const { user, system } = process.cpuUsage(before);
    return user + system;
  };
  const ten: number[] = [];
  const one: number[] = [];
  for (let round = 0; round < 5; round++) {
    ten.push(await costOf(10));
    one.push(await costOf(1));
  }
  // Quadratic work would make the ratio ten.
  expect(Math.min(...one) / Math.min(...ten)).toBeLessThan(4);
});
