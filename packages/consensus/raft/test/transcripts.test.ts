/**
 * Runs the transcripts in `transcripts/` and compares their output. `UPDATE_TRANSCRIPTS=1` rewrites them
 * instead; review the diff.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { renderTranscript } from "./harness/transcript.ts";

const folder = join(import.meta.dirname, "transcripts");
const names = readdirSync(folder).filter((name) => name.endsWith(".txt"));

it.each(names)("%s matches its transcript", (name) => {
  const file = join(folder, name);
  const written = readFileSync(file, "utf8");
  const rendered = renderTranscript(written);
  if (process.env["UPDATE_TRANSCRIPTS"]) writeFileSync(file, rendered);
  else expect(rendered).toBe(written);
});
