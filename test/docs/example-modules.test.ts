/** `pnpm package --try` compiles these modules against the packed packages. */
import { expect, it } from "vitest";
import { readContexts, type Context } from "../../scripts/package/examples/contexts.ts";
import { exampleErrors } from "../../scripts/package/examples/example-errors.ts";
import { exampleModules } from "../../scripts/package/examples/example-modules.ts";
import { findExamples, type Example } from "../../scripts/package/examples/find-examples.ts";

function example(line: number, code: string, more: Partial<Example> = {}): Example {
  return { source: "page.md", line, extension: "ts", code, fileName: undefined, ...more };
}

const frame: Context = {
  ...example(1, "use({\n  // EXAMPLES THAT MATCH ^size:\n});\n", { source: "contexts.md" }),
  globs: ["*.md"],
};

it("the docs, the READMEs and the comments have examples, and each context has a use", () => {
  const sources = exampleModules(findExamples(), readContexts()).map((each) => each.example.source);
  const some = [
    "README.md",
    "docs/build/native.md",
    "packages/kernel/README.md",
    "packages/sdk/app/src/team.ts",
  ];
  expect(sources).toEqual(expect.arrayContaining(some));
});

it("a context that no example needs is an error", () => {
  expect(() => exampleModules([example(5, "run();\n")], [frame])).toThrow("contexts.md:1: no example needs");
});

it("a fragment gets the names above it, but a whole file and a comment do not", () => {
  const declaring = example(1, "const { a: [size] } = b;\n");
  const using = example(5, "use(size);\n");
  const secondOf = (...examples: Example[]): string => exampleModules(examples, [])[1]!.text;
  expect(secondOf(declaring, using)).toContain('size } from "./line-1.ts"');
  expect(secondOf(declaring, { ...using, fileName: "main.ts" })).not.toContain("import");
  expect(secondOf({ ...declaring, source: "a.ts" }, { ...using, source: "a.ts" })).not.toContain("import");
});

it("an error names the line of the page, also inside a frame", () => {
  const modules = exampleModules([example(40, "size: 1,\nwrong: 2,\n")], [frame]);
  const line = modules[0]!.text.split("\n").indexOf("wrong: 2,") + 1;
  expect(exampleErrors(`page/line-40.ts(${line},1): error TS2353: Unknown.\n  Why.\n`, modules)).toEqual([
    "page.md:41: error TS2353: Unknown.\n  Why.",
  ]);
});

it("errors in our declarations count, and those in the declarations of others do not", () => {
  const [ours, theirs] = ["@lattice/app", "@lattice/app/node_modules/lib0"].map(
    (name) => `../node_modules/${name}/index.d.ts(1,1): error TS2307: Missing.`,
  );
  expect(exampleErrors(`${ours}\n${theirs}\n`, [])).toEqual([ours]);
});
