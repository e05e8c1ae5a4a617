/** Compiles each `@example` of the packages against their built declarations, as a user's project would. */
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { root, run } from "../../scripts/run.ts";
import { PACKAGE_PARENTS } from "../../scripts/workspace.ts";

/** Imports from here find React and Zod. */
const CACHE = join(root, "examples/tracker/node_modules/.cache");
const CONFIG = {
  extends: join(root, "tsconfig.base.json"),
  compilerOptions: {
    composite: false,
    declaration: false,
    declarationMap: false,
    noEmit: true,
    module: "preserve",
    moduleResolution: "bundler",
    moduleDetection: "force",
    jsx: "react-jsx",
    lib: ["ESNext", "DOM"],
    paths: {
      "@lattice/*": ["packages", "packages/sdk"].map((parent) => join(root, parent, "*/dist/index.d.ts")),
    },
  },
};
/** All examples may use the app from the example of `defineApp`, and a team of it. */
const GLOBALS = `
type ExampleApp = typeof app;
declare global {
  const app: ExampleApp;
  const team: Awaited<ReturnType<ExampleApp["join"]>>;
}`;

it("the examples in comments compile, and a wrong one does not", async () => {
  const examples = globSync(`${PACKAGE_PARENTS}/*/src/**/*.ts`, { cwd: root }).flatMap(examplesIn);
  expect(examples.length).toBeGreaterThanOrEqual(20);
  const [, definition] = examples.find(([, code]) => code.includes("export const app ="))!;
  const files = {
    ...Object.fromEntries(examples),
    "globals.ts": definition + GLOBALS,
    "wrong.ts": "await team.tables.tasks.insert({ title: 1 });",
  };
  expect(await errorsOf(files)).toEqual([expect.stringMatching(/wrong\.ts.*'number' is not assignable/)]);
});

/** Each name has the example's file and line, which the compiler's errors then show. */
function examplesIn(file: string): [name: string, code: string][] {
  const text = readFileSync(join(root, file), "utf8");
  const found = text.matchAll(/ @example\b(?:\n *\* ```(tsx?)\n([^]*?)```)?/g);
  return Array.from(found, ({ 1: language, 2: code, index }) => {
    const line = text.slice(0, index).split("\n").length;
    if (code === undefined) throw new Error(`${file}:${line}: follow @example with a block of ts or tsx`);
    return [`${file.replaceAll(/\W/g, "-")}-${line}.${language}`, code.replaceAll(/^ *\* ?/gm, "")];
  });
}

async function errorsOf(files: Readonly<Record<string, string>>): Promise<string[]> {
  mkdirSync(CACHE, { recursive: true });
  const folder = mkdtempSync(join(CACHE, "examples-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, code] of Object.entries(files)) writeFileSync(join(folder, name), code);
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ ...CONFIG, files: Object.keys(files) }));
  const { output } = await run(["tsc", "--project", folder, "--pretty", "false"]);
  return output.split("\n").filter((line) => line.includes("error"));
}
