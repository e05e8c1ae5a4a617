import { spawnSync } from "node:child_process";
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ownTarballFolder } from "../src/tarballs.ts";

const HOME = join(import.meta.dirname, "..");
let folder = "";

beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "lattice-create-"))));
afterEach(() => rmSync(folder, { recursive: true }));

const create = (...words: string[]) =>
  spawnSync(process.execPath, [join(HOME, "src/main.ts"), "--no-install", ...words], {
    cwd: folder,
    encoding: "utf8",
  });
const read = (path: string): string => readFileSync(join(folder, path), "utf8");

function rangesIn(path: string): Record<string, string> {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(path, "utf8")) as Record<string, object>;
  return { ...dependencies, ...devDependencies };
}

it("creates an app with its name, and packages from the registry", () => {
  expect(create("shop").stdout).toContain("cd shop\n  npm install\n  npm run dev");
  expect(JSON.parse(read("shop/package.json"))).toMatchObject({
    name: "shop",
    dependencies: { "@lattice/app": expect.stringMatching(/^\^/) },
  });
  expect(read("shop/index.html")).toContain("<title>shop</title>");
  expect(read("shop/.gitignore")).toContain(".lattice/");
});

it("copies the tarballs into the app, and writes nothing if one is missing", () => {
  const { version } = JSON.parse(readFileSync(join(HOME, "package.json"), "utf8")) as { version: string };
  const files = ["app", "cli", "react", "runtime", "screens", "vite"].map(
    (name) => `lattice-${name}-${version}.tgz`,
  );
  for (const file of files.slice(1)) writeFileSync(join(folder, file), file);
  expect(create("shop", "--packages", ".").stderr).toContain(`${files[0]} is missing`);
  expect(existsSync(join(folder, "shop"))).toBe(false);
  writeFileSync(join(folder, files[0]!), "");
  expect(create("shop", "--packages", ".").status).toBe(0);
  expect(readdirSync(join(folder, "shop/vendor"))).toEqual(files);
  expect(rangesIn(join(folder, "shop/package.json"))["@lattice/app"]).toBe(`file:vendor/${files[0]}`);
});

it("gives a new app at most 400 lines of source and style, with its server", () => {
  create("shop");
  const files = globSync("shop/{src,server}/**/*.*", { cwd: folder });
  expect(files.length).toBeGreaterThan(0);
  expect(files.map(read).join("").split("\n").length - 1).toBeLessThanOrEqual(400);
});

it("copies the screens in place of their package, with all that they import", () => {
  expect(create("shop", "--copy-screens").status).toBe(0);
  const ranges = rangesIn(join(folder, "shop/package.json"));
  expect(ranges["@lattice/screens"]).toBeUndefined();
  expect(ranges["uqr"]).toBe(`^${rangesIn(join(HOME, "node_modules/@lattice/screens/package.json"))["uqr"]}`);
  expect(read("shop/src/style.css")).toContain('@import "./screens/style.css"');
  const unresolved = globSync("shop/src/**/*.*", { cwd: folder }).flatMap((file) =>
    [...read(file).matchAll(/^(?:@import|(?:import|export|\}).* from) "([^"]+)"/gm)]
      .map(([, name]) => name!)
      .filter((name) =>
        name.startsWith(".")
          ? !existsSync(join(folder, file, "..", name))
          : !(/^(@[^/]+\/)?[^/]+/.exec(name)![0] in ranges),
      ),
  );
  expect(unresolved).toEqual([]);
});

it("finds the folder of its own tarball", () => {
  const found = (source: string): string | undefined => {
    writeFileSync(
      join(folder, "package.json"),
      JSON.stringify({ dependencies: { "@lattice/create": source } }),
    );
    return ownTarballFolder(join(folder, "node_modules/@lattice/create"));
  };
  expect([found("file:dist/create.tgz"), found("^0.7.0")]).toEqual([join(folder, "dist"), undefined]);
});

it.each([
  [["full"], "full is not empty: choose another folder"],
  [["full/file"], "full/file is a file: choose another name"],
  [["My App"], '"My App" is not a valid name: use lower-case letters, digits and "-", such as my-app'],
  [[], "name one folder for the app, such as my-app"],
  [["shop", "--fast"], "Unknown option '--fast'; see --help"],
])("refuses %j in one line", (words, message) => {
  mkdirSync(join(folder, "full"));
  writeFileSync(join(folder, "full/file"), "");
  expect(create(...words)).toMatchObject({ status: 1, stdout: "", stderr: `error: ${message}\n` });
  expect(readdirSync(folder, { recursive: true })).toEqual(["full", "full/file"]);
});

it("the template asks for the versions that this repository checks it with", () => {
  const template = rangesIn(join(HOME, "template/package.json"));
  const others = Object.entries(rangesIn(join(HOME, "package.json"))).filter(
    ([name]) => !name.startsWith("@lattice/"),
  );
  expect(template).toMatchObject(Object.fromEntries(others.map(([name, version]) => [name, `^${version}`])));
});
