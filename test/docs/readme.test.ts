/** Runs the sessions of the README and the guide as scripts, which print only the answers. */
import { expect, it } from "vitest";
import { answersOf } from "./console-blocks.ts";
import {
  DOCUMENTS,
  expectShown,
  sessions,
  startInNewDirectory,
  withInvite,
  withoutNotes,
} from "./readme-sessions.ts";

it.each(DOCUMENTS)("%s contains a session", (document) => {
  expect(sessions.some(({ file }) => file === document)).toBe(true);
});

it.each(sessions)("$file, line $line shows the actual output", async (written) => {
  const block = await withInvite(written);
  const script = startInNewDirectory();
  script.input.end(block.steps.map(({ command }) => `${command}\n`).join(""));
  const code = await script.ended;
  expect({ code, errors: withoutNotes(script.errors, written) }).toEqual({ code: 0, errors: "" });
  expectShown(script.output.trimEnd(), answersOf(block));
});
