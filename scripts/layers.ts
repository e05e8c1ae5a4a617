/**
 * The layers: which package may use which. `pnpm layers` compares them with package.json, tsconfig.json and
 * every import. It also runs structure/check-structure.ts, and structure/node-floors.ts for the folders inside `node`.
 *
 * Rules
 *  1. A package uses only the packages in its list, and only from lower layers. So there are no cycles.
 *  2. package.json, the references in tsconfig.json and the imports agree.
 *  3. Packages are imported only through their `exports`.
 *  4. Only a store type's own package, `runtime` and `sim` know its name.
 *  5. Tests may use every package in their own layer or below, and the testkit unless it depends on the tested package.
 *     They may also use test/harness.
 *  6. Test doubles that the testkit cannot hold are in `src/testing`, behind the entry `/testing`. The product imports neither.
 *  7. Only the edges name commands and flags of `lattice`.
 *  8. Outside the kernel, the product sees the log of a store only through `store.history`.
 */
import { existsSync, globSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { toSlashes } from "./run.ts";
import { checkStructure } from "./structure/check-structure.ts";
import { findCommandNames } from "./structure/command-names.ts";
import { findLogUses } from "./structure/log-uses.ts";
import { checkNodeFloors } from "./structure/node-floors.ts";
import { readSourceOnce } from "./structure/read-source.ts";
import { PACKAGE_PARENTS, packageFolder } from "./workspace.ts";

/** From top to bottom. Each package lists the workspace packages that its `src` may import. */
export const layers: readonly Readonly<Record<string, readonly string[]>>[] = [
  {
    "apps/cli": [
      "model",
      "system",
      "proto",
      "check",
      "rpc",
      "transfer",
      "net",
      "runtime",
      "cluster",
      "etcd-proto",
    ],
    "apps/create": [],
    "examples/counter-store": ["store"],
    "examples/editor-page": ["browser", "runtime", "yjs"],
    "examples/embed-store": ["kernel", "kvstore"],
    "examples/served-page": ["http-client", "kvstore", "runtime"],
    "examples/svelte-and-vue": ["app"],
    "examples/todo-page": ["browser"],
    "examples/tracker": ["app", "react", "screens"],
    "examples/watch-key": ["api", "kvstore", "runtime"],
    bench: ["*"],
  },
  { screens: ["app", "react"] },
  {
    react: ["model", "app"],
    sim: [
      "model",
      "proto",
      "storage",
      "store",
      "kvstore",
      "logstore",
      "rows",
      "systemstore",
      "kernel",
      "keyring",
      "sync",
      "net",
      "files",
      "node",
      "keeper",
      "api",
      "handle",
      "app",
      "raft",
      "raft-log",
      "raft-net",
      "raft-node",
      "etcd-proto",
      "mvcc",
      "check",
      "cluster",
    ],
    vite: ["model", "rpc", "rows", "runtime"],
    bindings: [
      "model",
      "storage",
      "store",
      "kvstore",
      "rows",
      "kernel",
      "net",
      "files",
      "node",
      "handle",
      "browser",
      "app",
    ],
  },
  { app: ["model", "store", "kvstore", "yjs", "rows", "keyring", "handle", "browser", "runtime"] },
  {
    runtime: [
      "model",
      "system",
      "storage",
      "store",
      "kvstore",
      "logstore",
      "rows",
      "kernel",
      "net",
      "files",
      "node",
      "keeper",
      "keeper-fleet",
      "api",
      "handle",
      "http",
    ],
  },
  {
    cluster: [
      "model",
      "system",
      "proto",
      "storage",
      "store",
      "rpc",
      "raft",
      "raft-log",
      "raft-net",
      "raft-node",
      "mvcc",
      "etcd-proto",
      "grpc-front",
      "http",
      "bbolt",
    ],
  },
  {
    // The command and the plugin for Vite contain its built files.
    "apps/web": ["model", "proto", "rpc", "http-client", "transfer"],
    browser: [
      "model",
      "storage",
      "store",
      "kvstore",
      "kernel",
      "net",
      "files",
      "node",
      "rpc",
      "api",
      "handle",
    ],
  },
  {
    "keeper-fleet": ["model", "storage", "kernel", "net", "files", "node", "keeper"],
    handle: ["model", "storage", "store", "kernel", "net", "files", "node", "rpc", "api"],
  },
  {
    api: ["model", "proto", "store", "rpc", "systemstore", "kernel", "files", "node"],
    keeper: [
      "model",
      "system",
      "proto",
      "storage",
      "store",
      "kernel",
      "keyring",
      "sync",
      "net",
      "files",
      "node",
    ],
  },
  { "raft-node": ["model", "raft", "raft-net"] },
  {
    node: ["model", "proto", "storage", "store", "systemstore", "kernel", "keyring", "sync", "net", "files"],
    testkit: ["model", "storage", "store", "net", "raft", "etcd-proto"],
    "raft-log": ["model", "system", "raft"],
    "raft-net": ["model", "raft"],
  },
  { files: ["model", "system", "kernel", "net"], stream: ["model", "kernel", "sync", "net"] },
  {
    sync: ["model", "proto", "kernel"],
    net: ["model", "system"],
    keyring: ["model", "proto", "store", "systemstore", "kernel"],
  },
  {
    kernel: ["model", "system", "proto", "storage", "store", "systemstore"],
    mvcc: ["model", "storage", "etcd-proto"],
    http: ["model", "proto", "store", "rpc"],
    "http-client": ["model", "store", "rpc"],
    transfer: ["model", "rpc"],
    rows: ["model", "store", "kvstore", "yjs"],
  },
  {
    rpc: ["model", "system", "proto", "store"],
    systemstore: ["model", "proto", "store"],
    kvstore: ["model", "store"],
    logstore: ["model", "store"],
    set: ["store"],
    counter: ["store"],
    list: ["store"],
    yjs: ["store"],
  },
  {
    storage: ["model", "system"],
    store: ["model"],
    raft: ["model"],
    check: ["model"],
    "grpc-front": ["model", "system"],
    "etcd-proto": ["model"],
    bbolt: ["model"],
  },
  { system: ["model"] },
  { model: [], proto: [] },
];

/** Each store type and its package (rule 4). */
const storeTypes: Readonly<Record<string, string>> = {
  "core:kvstore": "kvstore",
  "core:logstore": "logstore",
  "core:rows": "rows",
};
const composers: ReadonlySet<string> = new Set(["runtime", "sim"]);
/** The web page describes the built-in types in plain words. */
const TYPES_IN_WORDS = "apps/web/src/stores/store-kinds.ts";
/** The format of an account fixes the type of its root, and released apps fix the name of the child with their tables. */
const TYPES_IN_FORMATS =
  /^packages\/node\/src\/(features\/membership\/account\/account-genesis|stores\/children\/data-child-name)\.ts$/;
/** Packages that exist to test the others (rule 6). */
const testers: ReadonlySet<string> = new Set(["testkit", "sim"]);

interface Place {
  readonly name: string;
  /** Relative to the root of the workspace. */
  readonly folder: string;
  readonly row: number;
  readonly allowed: ReadonlySet<string>;
  /** Benchmarks may use everything below them. */
  readonly isFree: boolean;
}

interface Manifest {
  readonly name: string;
  readonly exports?: Readonly<Record<string, unknown>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** Returns all violations, sorted. `root` is the folder of the workspace. */
export function checkLayers(root: string): string[] {
  const places = readPlaces();
  const errors = [...checkTable(places), ...checkFolders(root, places)];
  const present = [...places.values()].filter((place) =>
    existsSync(join(root, place.folder, "package.json")),
  );
  const manifests = new Map(present.map((place) => [place.name, readManifest(root, place)]));
  for (const place of present) {
    errors.push(...checkManifest({ root, place, places, manifests }));
    for (const file of sourceFiles(root, place))
      errors.push(...checkFile({ root, place, places, manifests }, file));
  }
  return [...new Set(errors)].sort();
}

export function readPlaces(): Map<string, Place> {
  const rows = layers.map((row) => Object.keys(row).map((key) => basename(key)));
  const places = new Map<string, Place>();
  layers.forEach((row, at) => {
    const below = rows.slice(at + 1).flat();
    for (const [key, list] of Object.entries(row)) {
      const isFree = list.includes("*");
      const folder = key.includes("/") || isFree ? key : packageFolder(key);
      const name = basename(key);
      places.set(name, { name, folder, row: at, allowed: new Set(isFree ? below : list), isFree });
    }
  });
  return places;
}

/** Permissions that no source uses. */
function findUnusedPermissions(root: string): string[] {
  return [...readPlaces().values()].flatMap((place) => {
    if (place.isFree) return [];
    const imports = sourceFiles(root, place)
      .filter((path) => path.startsWith("src/"))
      .flatMap((path) => readSourceOnce(root, `${place.folder}/${path}`).imports);
    const used = new Set(imports.map((specifier) => specifier.split("/", 2).join("/")));
    return [...place.allowed]
      .filter((name) => !used.has(`@lattice/${name}`))
      .map((name) => `scripts/layers.ts: ${place.name} does not use ${name}; remove it from its list`);
  });
}

function checkTable(places: ReadonlyMap<string, Place>): string[] {
  const errors: string[] = [];
  for (const place of places.values()) {
    for (const name of place.allowed) {
      const used = places.get(name);
      if (used === undefined)
        errors.push(`scripts/layers.ts: ${place.name} lists ${name}, which is not a package`);
      else if (used.row <= place.row)
        errors.push(`scripts/layers.ts: ${place.name} lists ${name}, which is not in a lower layer`);
    }
  }
  return errors;
}

function checkFolders(root: string, places: ReadonlyMap<string, Place>): string[] {
  const known = new Set([...places.values()].map((place) => place.folder));
  return globSync(`${PACKAGE_PARENTS}/*/package.json`, { cwd: root })
    .map((file) => toSlashes(dirname(file)))
    .filter((folder) => !known.has(folder))
    .map((folder) => `${folder}: missing from the table in scripts/layers.ts`);
}

interface Context {
  readonly root: string;
  readonly place: Place;
  readonly places: ReadonlyMap<string, Place>;
  readonly manifests: ReadonlyMap<string, Manifest>;
}

/** A peer counts as a dependency. */
function readManifest(root: string, place: Place): Manifest {
  const manifest = JSON.parse(readFileSync(join(root, place.folder, "package.json"), "utf8")) as Manifest;
  return { ...manifest, dependencies: { ...manifest.peerDependencies, ...manifest.dependencies } };
}

function checkManifest({ root, place, manifests, places }: Context): string[] {
  const errors: string[] = [];
  const file = `${place.folder}/package.json`;
  const manifest = manifests.get(place.name)!;
  if (manifest.name !== `@lattice/${place.name}`)
    errors.push(`${file}: the name must be @lattice/${place.name}`);
  const used = latticeNames(manifest.dependencies);
  for (const name of used) {
    if (!place.allowed.has(name)) errors.push(`${file}: ${place.name} may not depend on ${name}`);
  }
  for (const name of latticeNames(manifest.devDependencies)) {
    if (!mayTest(place, places.get(name)))
      errors.push(`${file}: the tests of ${place.name} may not use ${name}`);
  }
  const tsconfig = join(root, place.folder, "tsconfig.json");
  if (!existsSync(tsconfig)) return errors;
  const { references = [] } = JSON.parse(readFileSync(tsconfig, "utf8")) as {
    references?: { path: string }[];
  };
  const referenced = references.map(({ path }) =>
    toSlashes(relative(root, resolve(dirname(tsconfig), path))),
  );
  const expected = used.map((name) => places.get(name)?.folder ?? name);
  for (const folder of referenced.filter((path) => !expected.includes(path))) {
    errors.push(
      `${place.folder}/tsconfig.json: references ${folder}, which is not a dependency in package.json`,
    );
  }
  for (const folder of expected.filter((path) => !referenced.includes(path))) {
    errors.push(
      `${place.folder}/tsconfig.json: does not reference ${folder}, which is a dependency in package.json`,
    );
  }
  return errors;
}

function latticeNames(dependencies: Readonly<Record<string, string>> = {}): string[] {
  return Object.keys(dependencies)
    .filter((name) => name.startsWith("@lattice/"))
    .map((name) => name.slice("@lattice/".length));
}

function mayTest(place: Place, used: Place | undefined): boolean {
  if (used === undefined) return false;
  return used.row >= place.row || place.isFree || (used.name === "testkit" && !used.allowed.has(place.name));
}

function sourceFiles(root: string, place: Place): string[] {
  const files = globSync("**/*.{ts,mts,cts,tsx,js,mjs}", {
    cwd: join(root, place.folder),
    exclude: (name) => name === "node_modules" || name === "dist" || name === "gen",
  });
  return files.map((file) => toSlashes(file)).filter((file) => !file.endsWith(".d.ts"));
}

function checkFile(context: Context, path: string): string[] {
  const { root, place } = context;
  const file = `${place.folder}/${path}`;
  const { imports, strings } = readSourceOnce(root, file);
  const isTest = place.isFree || !path.startsWith("src/");
  const errors = imports.map((specifier) =>
    specifier.startsWith(".")
      ? checkRelative(context, path, specifier)
      : checkPackage(context, specifier, isTest),
  );
  if (!isTest && !testers.has(place.name) && !path.startsWith("src/testing/")) {
    const doubles = imports.filter((specifier) => /^(\.|@lattice\/).*\/testing(\/|$)/.test(specifier));
    errors.push(
      ...doubles.map((specifier) => `"${specifier}" has test doubles, which only tests may import`),
    );
    if (["kernel", "runtime", "browser"].some((name) => place.allowed.has(name))) {
      const uses = findLogUses(file, readFileSync(join(root, file), "utf8"));
      errors.push(...uses.map((name) => `uses ${name}, which only the kernel may; use store.history`));
    }
  }
  if (!isTest) errors.push(...findCommandNames(file, strings));
  for (const [type, owner] of Object.entries(storeTypes)) {
    const mayName =
      isTest ||
      place.name === owner ||
      composers.has(place.name) ||
      file === TYPES_IN_WORDS ||
      TYPES_IN_FORMATS.test(file);
    if (!mayName && strings.some((text) => text.includes(type))) {
      errors.push(`contains the store type ${type}, which only ${[owner, ...composers].join(", ")} may name`);
    }
  }
  return errors.filter((error) => error !== undefined).map((error) => `${file}: ${error}`);
}

function checkRelative({ root, place }: Context, path: string, specifier: string): string | undefined {
  const folder = join(root, place.folder);
  const target = toSlashes(relative(folder, resolve(folder, dirname(path), specifier)));
  if (path === "build.ts" && /^(\.\.\/)+scripts\//.test(target)) return undefined;
  const isHarness = toSlashes(relative(root, resolve(folder, target))).startsWith("test/harness/");
  if (isHarness && (place.isFree || !path.startsWith("src/"))) return undefined;
  if (target.startsWith(".."))
    return `"${specifier}" is outside the package; import the other package by its name`;
  if (path.startsWith("src/") && !toSlashes(target).startsWith("src/") && target !== "package.json") {
    return `"${specifier}" is outside src, and only src is published`;
  }
  return undefined;
}

function checkPackage(
  { place, places, manifests }: Context,
  specifier: string,
  isTest: boolean,
): string | undefined {
  const match = /^@lattice\/([^/]+)(?:\/(.+))?$/.exec(specifier);
  if (match === null) return undefined;
  const [, name = "", entry] = match;
  const used = places.get(name);
  if (used === undefined) return `"${specifier}" is not a package of this workspace`;
  const isSelf = name === place.name;
  // A bundler can replace a module only if it is imported by name.
  if (isSelf && specifier === "@lattice/app/own-types") return undefined;
  if (isSelf && !isTest) return `"${specifier}" is this package; import the file instead`;
  if (!(place.allowed.has(name) || (isTest && mayTest(place, used)))) {
    return `${place.name}${isTest ? "'s tests" : ""} may not import ${name}`;
  }
  const manifest = manifests.get(place.name)!;
  const declared = { ...manifest.dependencies, ...(isTest ? manifest.devDependencies : {}) };
  if (!isSelf && !(`@lattice/${name}` in declared)) {
    return `"${specifier}" is not a dependency in package.json`;
  }
  if (!((entry === undefined ? "." : `./${entry}`) in (manifests.get(name)?.exports ?? {}))) {
    return `"${specifier}" is not exported by ${name}`;
  }
  return undefined;
}

if (import.meta.main) {
  const root = join(import.meta.dirname, "..");
  const errors = [
    ...checkLayers(root),
    ...findUnusedPermissions(root),
    ...checkStructure(root),
    ...checkNodeFloors(root),
  ];
  for (const error of errors) console.error(error);
  if (errors.length > 0) process.exitCode = 1;
}
