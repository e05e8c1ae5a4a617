import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { fileOutput, flushLogs, streamOutput } from "../../src/process/log-output.ts";
import { temporaryDirectory } from "../harness.ts";

const notice = (text: string): string => text;

test("an output that nobody reads takes bounded memory, and then says what it has lost", async () => {
  const stream = new PassThrough();
  const write = streamOutput(stream, notice);
  const count = 5_000;
  for (let at = 0; at < count; at++) write("x".repeat(999));
  expect(stream.writableLength).toBeLessThan(1_100_000);
  let text = "";
  stream.on("data", (piece) => (text += String(piece)));
  await until(() => expect(stream.writableLength).toBe(0));
  write("next");
  await until(() => expect(text.endsWith("next\n")).toBe(true));
  const lines = text.trimEnd().split("\n");
  expect(lines.at(-2)).toBe(
    `the log's output was blocked or full; lines lost: ${count - (lines.length - 2)}`,
  );
});

test("a file that cannot be written passes its lines on, and is used again later", async () => {
  const directory = join(temporaryDirectory(), "later");
  const passed: string[] = [];
  const write = fileOutput(join(directory, "log"), notice, (line) => passed.push(line));
  write("first");
  await until(() => expect(passed).toEqual(["first"]));
  mkdirSync(directory);
  write("second");
  write("third");
  await flushLogs();
  await until(() =>
    expect(readFileSync(join(directory, "log"), "utf8")).toBe(
      "the log's output was blocked or full; lines lost: 1\nsecond\nthird\n",
    ),
  );
});
