/** What a page loads, without a browser. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, it } from "vitest";
import { packageFolder } from "../../scripts/workspace.ts";

const ROOT = join(import.meta.dirname, "../..");
const CORE = [
  "model",
  "storage",
  "store",
  "systemstore",
  "kvstore",
  "logstore",
  "kernel",
  "sync",
  "net",
  "node",
];

it("bundles all exports of the core for browsers, without any module of Node", async () => {
  const { metafile } = await build({
    stdin: {
      contents: [...CORE, "browser"]
        .map(
          (name) =>
            `export * as ${name} from "./${packageFolder(name)}/src/${name === "net" ? "browser" : "index"}.ts";`,
        )
        .join("\n"),
      resolveDir: ROOT,
    },
    absWorkingDir: ROOT,
    bundle: true,
    platform: "browser",
    format: "esm",
    conditions: ["@lattice/source"],
    external: ["node:*"],
    write: false,
    metafile: true,
  });
  const fromNode = Object.entries(metafile.inputs).flatMap(([file, { imports }]) =>
    imports.filter(({ path }) => path.startsWith("node:")).map(({ path }) => `${file} imports ${path}`),
  );
  expect(fromNode).toEqual([]);
});

/** The text of an entry of the published package, with all that it loads at once. */
function firstScript(entry: string): string {
  const textOf = (file: string): string =>
    readFileSync(join(ROOT, "packages/sdk/browser/dist/page", file), "utf8");
  const files = new Set([`${entry}.js`]);
  for (const file of files)
    for (const [, path] of textOf(file).matchAll(/ from "\.\/(.+)";$/gm)) files.add(path!);
  return [...files].map(textOf).join("");
}

const MEMBER = ["NodeCore", "SyncSession", "Libp2pTransport", "Checkpointer"];

it.each([
  ["index", ["Tab", ...MEMBER]],
  ["device", ["Tab"]],
  ["worker", MEMBER],
])("loads no more classes than it needs at once, in the entry %s", (entry, needed) => {
  const text = firstScript(entry);
  const classes = ["Tab", ...MEMBER, "Node", "Relay"];
  expect(classes.filter((name) => new RegExp(`(^var|,) ${name} = class`, "m").test(text))).toEqual(needed);
});

it("gives the bundler of an app nothing to warn of", async () => {
  const { warnings } = await build({
    entryPoints: [join(ROOT, "packages/sdk/browser/dist/page/index.js")],
    bundle: true,
    format: "esm",
    write: false,
    logLevel: "silent",
  });
  expect(warnings.map(({ text }) => text)).toEqual([]);
});

it("gives a page the findings of the node", () => {
  expect(firstScript("worker")).toContain("it has the same writes but a different state");
});
