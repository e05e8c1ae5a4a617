import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { ReplConsole } from "../../src/modes/repl-console.ts";

it("prints an event that comes during a question after the answer", async () => {
  const input = new PassThrough();
  const errors = new PassThrough({ encoding: "utf8" });
  const terminal = new ReplConsole({ input, output: new PassThrough(), errors, env: {} });
  const ignore = () => {};
  const complete = async (line: string): Promise<[string[], string]> => [[], line];
  terminal.open({ line: ignore, interrupt: ignore, close: ignore, history: ignore, complete }, []);

  const answers = terminal.askUser(["Phrase: "], { signal: new AbortController().signal });
  terminal.err("ben has connected");
  input.write("words\n");

  expect(await answers).toEqual(["words"]);
  expect(errors.read()).toBe("Phrase: \nben has connected\n");
  terminal.close();
});
