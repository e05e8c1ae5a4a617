import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { checkLayers, layers, readPlaces } from "../../scripts/layers.ts";
import { readSource } from "../../scripts/structure/read-source.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

describe("the table of layers", () => {
  it("allows imports only from lower layers", () => {
    const places = readPlaces();
    const upward = [...places.values()].flatMap((place) =>
      [...place.allowed]
        .filter((name) => places.get(name)!.row <= place.row)
        .map((name) => `${place.name} -> ${name}`),
    );
    expect(upward).toEqual([]);
  });

  it("names every package once", () => {
    const names = layers.flatMap((row) => Object.keys(row));
    expect(names).toEqual([...new Set(names)]);
  });
});

describe("reading a source file", () => {
  it("finds imports of every kind and nothing else", () => {
    const { imports } = readSource(
      "some.ts",
      `import a from "static";
       import "for-its-effect";
       import type { B } from "type";
       export { c } from "re-export";
       export * from "star";
       const d = await import("dynamic");
       type E = import("in-a-type").E;
       import f = require("equals");
       const g = require("required");
       // import "comment";
       const h = 'import "string"';`,
    );
    expect(imports.toSorted()).toEqual(
      [
        "static",
        "for-its-effect",
        "type",
        "re-export",
        "star",
        "dynamic",
        "in-a-type",
        "equals",
        "required",
      ].toSorted(),
    );
  });

  it("fails with the name of the file if it is invalid", () => {
    expect(() => readSource("broken.ts", "const = ;")).toThrow(/^broken\.ts: /);
  });
});

describe("the check of the layers", () => {
  let root: string;

  beforeEach(() => {
    root = temporaryDirectory();
    addPackage("model", [], { exports: { ".": {}, "./testing": {} } });
    addPackage("store", ["model"]);
    addPackage("kvstore", ["model", "store"]);
    addPackage("kernel", ["model", "store"]);
  });

  function write(file: string, text: string): void {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }

  function addPackage(name: string, dependencies: readonly string[], more: object = {}): void {
    write(
      `packages/${name}/package.json`,
      JSON.stringify({
        name: `@lattice/${name}`,
        exports: { ".": {} },
        dependencies: Object.fromEntries(dependencies.map((other) => [`@lattice/${other}`, "workspace:*"])),
        ...more,
      }),
    );
    const references = dependencies.map((other) => ({ path: `../${other}` }));
    write(`packages/${name}/tsconfig.json`, JSON.stringify({ references }));
  }

  it("reports commands and flags in texts below the edges", () => {
    const texts = [
      "'run \"store sync\"'",
      "`${why}, or add --force`",
      '"make one (peer invite)"',
      '"--eval"',
      '"the store is open"',
    ];
    write("packages/kernel/src/a.ts", `export const texts = [${texts.join()}]; // See "peer list".`);
    write("packages/kernel/test/a.test.ts", `export const texts = [${texts.join()}];`);
    expect(checkLayers(root)).toEqual([
      'packages/kernel/src/a.ts: names "store sync" of the command line; use advice() of @lattice/model',
      "packages/kernel/src/a.ts: names (peer invite) of the command line; use advice() of @lattice/model",
      "packages/kernel/src/a.ts: names --force of the command line; use advice() of @lattice/model",
    ]);
  });

  it("reports nothing if no rule is broken", () => {
    write("packages/kernel/src/a.ts", 'import type { A } from "@lattice/model"; import "./b.ts";');
    write("packages/kernel/test/a.test.ts", 'import "../src/a.ts"; import "@lattice/store";');
    write("packages/kernel/test/b.test.ts", 'import "../src/testing/a.ts"; import "@lattice/model/testing";');
    write("packages/kernel/src/testing/a.ts", 'import "@lattice/model/testing";');
    expect(checkLayers(root)).toEqual([]);
  });

  const kernelImports = [
    ["an import that the table forbids", 'import "@lattice/kvstore";', "kernel may not import kvstore"],
    ["a type import", 'import type { A } from "@lattice/kvstore";', "kernel may not import kvstore"],
    ["a dynamic import", 'await import("@lattice/kvstore");', "kernel may not import kvstore"],
    ["a type from an import", 'type A = import("@lattice/kvstore").A;', "kernel may not import kvstore"],
    ["an import from a higher layer", 'export * from "@lattice/node";', "kernel may not import node"],
    [
      "an import of an unknown package",
      'import "@lattice/other";',
      '"@lattice/other" is not a package of this workspace',
    ],
    [
      "an import of itself",
      'import "@lattice/kernel";',
      '"@lattice/kernel" is this package; import the file instead',
    ],
    [
      "an undeclared import",
      'import "@lattice/proto";',
      '"@lattice/proto" is not a dependency in package.json',
    ],
    [
      "an import that bypasses the exports",
      'import "@lattice/model/src/a.ts";',
      '"@lattice/model/src/a.ts" is not exported by model',
    ],
    [
      "a relative import from another package",
      'import "../../model/src/a.ts";',
      '"../../model/src/a.ts" is outside the package; import the other package by its name',
    ],
    [
      "an import from its own tests",
      'import "../test/a.ts";',
      '"../test/a.ts" is outside src, and only src is published',
    ],
    ["an import of the testkit", 'import "@lattice/testkit";', "kernel may not import testkit"],
    [
      "an import of its own test doubles",
      'import "./testing/a.ts";',
      '"./testing/a.ts" has test doubles, which only tests may import',
    ],
    [
      "an import of another package's test doubles",
      'import "@lattice/model/testing";',
      '"@lattice/model/testing" has test doubles, which only tests may import',
    ],
    [
      "the name of a store type",
      'const type = "core:kvstore";',
      "contains the store type core:kvstore, which only kvstore, runtime, sim may name",
    ],
    [
      "the name of a store type in a template",
      "const type = `core:kvstore/${1}`;",
      "contains the store type core:kvstore, which only kvstore, runtime, sim may name",
    ],
  ] as const;

  it.each(kernelImports)("reports %s", (_, text, message) => {
    write("packages/kernel/src/a.ts", text);
    expect(checkLayers(root)).toEqual([`packages/kernel/src/a.ts: ${message}`]);
  });

  it.each([
    ["store.replica.floating;", "replica"],
    ["family.some(({ replica: { self } }) => self);", "replica"],
    ['import type { Replica } from "@lattice/kernel";', "Replica"],
    ['import { WitnessLog as Records } from "@lattice/kernel";', "WitnessLog"],
    ["this.#options.store?.log.tips();", "log"],
    ['store["log"];', "log"],
    ["const { log: records } = child;", "log"],
    ["function count({ log }: Store) {}", "log"],
    ["store.durableWseq;", "durableWseq"],
    ["store.listen({ witnessed: (wseq) => wseq });", "wseq"],
  ])("reports the use of a store's log in %s", (text, name) => {
    addPackage("sync", ["kernel"]);
    write("packages/sync/src/a.ts", text);
    expect(checkLayers(root)).toEqual([
      `packages/sync/src/a.ts: uses ${name}, which only the kernel may; use store.history`,
    ]);
  });

  it("allows the log in the kernel and in tests, and a logger everywhere", () => {
    addPackage("sync", ["kernel"]);
    write("packages/kernel/src/a.ts", "store.replica.log.head.wseq;");
    write("packages/sync/test/a.test.ts", "store.replica.log.head.wseq;");
    write(
      "packages/sync/src/a.ts",
      `this.#options.log?.("info", "a replica"); // store.replica
       const { log } = options;
       this.#log("info", "text");
       function report({ log }: { log: Log }) {}`,
    );
    expect(checkLayers(root)).toEqual([]);
  });

  it("allows the name of a store type in tests and in the package that defines it", () => {
    write("packages/kvstore/src/a.ts", 'export const type = "core:kvstore";');
    write("packages/kernel/test/a.test.ts", 'const type = "core:kvstore";');
    expect(checkLayers(root)).toEqual([]);
  });

  it("reports a test that imports from a higher layer", () => {
    write("packages/store/test/a.test.ts", 'import "@lattice/kernel";');
    expect(checkLayers(root)).toEqual(["packages/store/test/a.test.ts: store's tests may not import kernel"]);
  });

  it("reports forbidden dependencies, and references that differ from the dependencies", () => {
    addPackage("kernel", ["model", "kvstore"], { devDependencies: { "@lattice/runtime": "workspace:*" } });
    write(
      "packages/kernel/tsconfig.json",
      JSON.stringify({ references: [{ path: "../kvstore" }, { path: "../store" }] }),
    );
    expect(checkLayers(root)).toEqual([
      "packages/kernel/package.json: kernel may not depend on kvstore",
      "packages/kernel/package.json: the tests of kernel may not use runtime",
      "packages/kernel/tsconfig.json: does not reference packages/model, which is a dependency in package.json",
      "packages/kernel/tsconfig.json: references packages/store, which is not a dependency in package.json",
    ]);
  });

  it("reports a package that is missing from the table", () => {
    write("packages/helpers/package.json", JSON.stringify({ name: "@lattice/helpers" }));
    expect(checkLayers(root)).toEqual(["packages/helpers: missing from the table in scripts/layers.ts"]);
  });
});
