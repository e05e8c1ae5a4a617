import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { headingIds } from "../../scripts/site/heading-ids.ts";
import { PACKAGE_PARENTS } from "../../scripts/workspace.ts";

const root = join(import.meta.dirname, "../..");
const documents = globSync(
  ["*.md", "docs/**/*.md", "{test/*,examples,packages,vectors}/README.md", `${PACKAGE_PARENTS}/*/README.md`],
  { cwd: root },
);

it.each(documents)("%s has no broken links", (file) => {
  const links = readFileSync(join(root, file), "utf8").matchAll(/\]\(([^)#\s]+)(?:#[^)]*)?\)/g);
  const broken = [...links]
    .map(([, target]) => target!)
    .filter((target) => !/^[a-z]+:/.test(target) && !existsSync(join(root, dirname(file), target)));
  expect(broken).toEqual([]);
});

it.each(documents)("%s links only to headings that exist", (file) => {
  const links = proseOf(file).matchAll(/\]\((?![a-z]+:)([^)#\s]*)#([^)\s]+)\)/g);
  const broken = [...links].filter(([, path, id]) => {
    const target = path === "" ? file : join(dirname(file), path!);
    return !anchorsOf(target.endsWith(".md") ? target : join(target, "README.md")).includes(id!);
  });
  expect(broken.map(([, path, id]) => `${path}#${id}`)).toEqual([]);
});

const anchors = new Map<string, readonly string[]>();

function anchorsOf(file: string): readonly string[] {
  if (!anchors.has(file)) anchors.set(file, (proseOf(file).match(/(?<=^#+ ).*/gm) ?? []).map(headingIds()));
  return anchors.get(file)!;
}

function proseOf(file: string): string {
  return readFileSync(join(root, file), "utf8").replaceAll(/^```[^]*?^```/gm, "");
}

/** A path in backticks that begins with a top-level folder of the repository or of a package. */
const PATH = /`((?:packages|apps|examples|scripts|proto|docs|bench|deploy|vectors|\.ci|src|test)\/[^`\s]*)`/g;
/** Results of a build, placeholders, and data that users fetch themselves. */
const ABSENT = /\/dist\b|[A-Z]{4}|^vectors\/porcupine$/;

it.each(documents)("%s names only paths that exist", (file) => {
  // The tutorial names the files of the reader's own package.
  const bases =
    file === join("docs", "build", "store-types.md") ? [".", "examples/counter-store"] : [".", dirname(file)];
  const missing = [...readFileSync(join(root, file), "utf8").matchAll(PATH)]
    .map(([, path]) => path!)
    .filter((path) => !ABSENT.test(path))
    .filter((path) => bases.every((base) => globSync(path, { cwd: join(root, base) }).length === 0));
  expect(missing).toEqual([]);
});

it("each guarantee in docs/internals/guarantees.md names a test, and each named test exists", () => {
  const text = readFileSync(join(root, "docs/internals/guarantees.md"), "utf8");
  const guarantees = text.match(/^- .*/gm)!;
  expect(guarantees.filter((each) => !each.includes("[test]["))).toEqual([]);
  const named = [...text.matchAll(/^\[(\d+)\]: (\S+) "(.*)"$/gm)];
  const used = Array.from(text.matchAll(/\[test\]\[(\d+)\]/g), ([, label]) => label!);
  expect(used.sort()).toEqual(named.map(([, label]) => label!).sort());
  const missing = named.filter(
    ([, , path, title]) => !readFileSync(join(root, "docs/internals", path!), "utf8").includes(title!),
  );
  expect(missing.map(([line]) => line)).toEqual([]);
});
