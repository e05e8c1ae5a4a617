/** `pnpm package --try` runs the commands of the tutorial, and tests and builds the edited app. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { editedApp } from "../../scripts/package/first-steps.ts";

const docs = join(import.meta.dirname, "../../docs/start");
const tutorial = readFileSync(join(docs, "app.md"), "utf8");
const excerpts = [...tutorial.matchAll(/^\[[\w.-]+\]\((\S+)\):\n\n```tsx?\n([^]*?)^```$/gm)].map(
  ([, path, code]) => ({ path: path!, code: code! }),
);

/** The formatter may break a line, and then adds a comma. */
const squeezed = (code: string): string => code.replace(/\s+/g, "").replace(/,(?=[)}\]])/g, "");

it("all code of the tutorial names its file", () => {
  expect(excerpts).toHaveLength(tutorial.match(/^```tsx?$/gm)!.length);
});

it.each(excerpts)("the tutorial's code is in $path", ({ path, code }) => {
  const source = squeezed(readFileSync(join(docs, path), "utf8"));
  for (const part of code.split("// …")) expect(source).toContain(squeezed(part).replace(/,$/, ""));
});

it("the tutorial's edits fit the starter", () => {
  const files = editedApp(join(docs, "../../apps/create/template"));
  const added = tutorial.match(/(?<=^\+).*/gm)!;
  expect(added.filter((line) => !Object.values(files).join("").includes(line))).toEqual([]);
});
