import { chmodSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { say } from "@lattice/model";
import { expect, it } from "vitest";
import { gatherStoreTypes } from "../src/remembered-modules.ts";
import { shippedStoreTypes as known } from "../src/index.ts";
import { folder, typeNamed } from "./modules.ts";

const { getuid } = process;

/** Loads store types like a node that starts with this file and these modules. */
async function start(file: string, ...named: string[]) {
  const { types, warnings } = await gatherStoreTypes({ file, named, known });
  return { types: types.map(({ type }) => type).toSorted(), warnings: warnings.map((each) => say(each)) };
}

function remembered(file: string): string[] {
  const { modules } = JSON.parse(readFileSync(file, "utf8")) as { modules: { module: string }[] };
  return modules.map(({ module }) => module);
}

/** Modules such as `one.mjs` with the type a:one, and the path for `types.json`. */
function modules(...names: string[]) {
  const files = names.map(
    (name) => [`${name}.mjs`, `export const type = ${typeNamed(`a:${name}`)};`] as const,
  );
  const path = folder({ "data/x": "", ...Object.fromEntries(files) });
  return { path: (name: string) => join(path, name), file: join(path, "data", "types.json") };
}

it("modules are remembered for later starts, and new ones are added", async () => {
  const { path, file } = modules("one", "two");
  expect(await start(file)).toEqual({ types: [], warnings: [] });
  expect(readdirSync(dirname(file))).toEqual(["x"]);
  expect(await start(file, path("one.mjs"))).toEqual({ types: ["a:one"], warnings: [] });
  expect(await start(file)).toEqual({ types: ["a:one"], warnings: [] });
  expect(await start(file, path("two.mjs"))).toEqual({ types: ["a:one", "a:two"], warnings: [] });
  expect(await start(file, path("one.mjs"))).toEqual({ types: ["a:one", "a:two"], warnings: [] });
  expect(remembered(file).toSorted()).toEqual([path("one.mjs"), path("two.mjs")]);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readdirSync(dirname(file)).toSorted()).toEqual(["types.json", "x"]);
});

it("a relative path is remembered as an absolute one", async () => {
  const { path, file } = modules("one");
  const directory = process.cwd();
  const relative = join("..".concat("/..".repeat(directory.split("/").length)), path("one.mjs"));
  await start(file, relative);
  expect(remembered(file)).toEqual([path("one.mjs")]);
});

it("a requested module that cannot be loaded is an error, and is not remembered", async () => {
  const { path, file } = modules("one");
  await start(file, path("one.mjs"));
  await expect(start(file, path("gone.mjs"))).rejects.toThrow("cannot find the store types");
  expect(remembered(file)).toEqual([path("one.mjs")]);
});

it("a remembered module that is missing gives a warning, affects no other, and can return", async () => {
  const { path, file } = modules("one", "two");
  await start(file, path("one.mjs"), path("two.mjs"));
  renameSync(path("one.mjs"), path("away"));
  const { types, warnings } = await start(file);
  expect(types).toEqual(["a:two"]);
  expect(warnings).toEqual([
    `a:one is not available: cannot find the store types ${path("one.mjs")}: ${path("one.mjs")} does not exist; load its module again`,
  ]);
  renameSync(path("away"), path("one.mjs"));
  expect(await start(file)).toEqual({ types: ["a:one", "a:two"], warnings: [] });
});

it("a module that has moved is forgotten when its new path is given", async () => {
  const { path, file } = modules("one");
  await start(file, path("one.mjs"));
  renameSync(path("one.mjs"), path("moved.mjs"));
  expect(await start(file, path("moved.mjs"))).toEqual({ types: ["a:one"], warnings: [] });
  expect(await start(file)).toEqual({ types: ["a:one"], warnings: [] });
  expect(remembered(file)).toEqual([path("moved.mjs")]);
});

it("a requested module replaces the same types of remembered ones", async () => {
  const { path, file } = modules("one");
  writeFileSync(
    path("both.mjs"),
    `export const one = ${typeNamed("a:one")}; export const two = ${typeNamed("a:two")};`,
  );
  await start(file, path("both.mjs"));
  const { types } = await gatherStoreTypes({ file, named: [path("one.mjs")], known });
  expect(types.map(({ type }) => type).toSorted()).toEqual(["a:one", "a:two"]);
  expect(remembered(file).toSorted()).toEqual([path("both.mjs"), path("one.mjs")]);
});

it("the file can be edited by hand, with any line endings and a byte order mark", async () => {
  const { path, file } = modules("one");
  await start(file, path("one.mjs"));
  const text = readFileSync(file, "utf8").replaceAll("\n", "\r\n");
  for (const encoding of ["utf8", "utf16le"] as const) {
    writeFileSync(file, `\ufeff${text}`, encoding);
    expect(await start(file)).toEqual({ types: ["a:one"], warnings: [] });
  }
  writeFileSync(file, text, "utf16le");
  const [warning] = (await start(file)).warnings;
  expect(warning).toBe(`${file} is ignored: it is not UTF-8 text; load the modules again`);
});

it.each(["{", "[]", "null", `{"modules":[{"module":3,"types":["a:one"]}]}`, `{"modules":[{"module":"x"}]}`])(
  "a file that contains %s is ignored with a warning, until a module is given",
  async (text) => {
    const { path, file } = modules("one");
    writeFileSync(file, text);
    const { types, warnings } = await start(file);
    expect({ types, warnings }).toEqual({
      types: [],
      warnings: [expect.stringContaining(`${file} is ignored: `)],
    });
    expect(readFileSync(file, "utf8")).toBe(text);
    expect((await start(file, path("one.mjs"))).types).toEqual(["a:one"]);
    expect(await start(file)).toEqual({ types: ["a:one"], warnings: [] });
  },
);

it.skipIf(getuid === undefined)("a file that other users can write to is ignored", async () => {
  const { path, file } = modules("one");
  await start(file, path("one.mjs"));
  for (const mode of [0o620, 0o602, 0o666]) {
    chmodSync(file, mode);
    expect(await start(file)).toEqual({ types: [], warnings: [expect.stringContaining("can write to it")] });
  }
  chmodSync(file, 0o644);
  expect(await start(file)).toEqual({ types: ["a:one"], warnings: [] });
  rmSync(file);
  expect(await start(file)).toEqual({ types: [], warnings: [] });
});
