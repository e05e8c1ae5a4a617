/** Runs the sessions of the README and of docs/use/data.md as scripts, which print only the answers. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { answersOf, screenOf } from "../console-blocks.ts";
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

it("the README's picture shows its sessions", () => {
  const picture = readFileSync(new URL("../../../docs/images/two-devices.svg", import.meta.url), "utf8");
  const lines = Array.from(picture.matchAll(/<text x="16".*/g), ([line]) =>
    line.replaceAll(/<[^>]*>/g, "").replaceAll("&gt;", ">"),
  );
  const shown = sessions.filter(({ file }) => file === "README.md").map(screenOf);
  expect(lines.join("\n")).toBe(shown.join("\n"));
});
