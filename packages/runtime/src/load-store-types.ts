/**
 * Loads store types from modules. They can do everything that the node can, so only its owner may name them.
 */
import { execFile } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { checkArguments, LatticeError } from "@lattice/model";
import { typesAmong, type StoreType } from "@lattice/store";
import { hashModule } from "./hash-module.ts";
import { readJson } from "./read-json.ts";
import { shippedStoreTypes } from "./store-types.ts";

/** A module in a form that does not depend on the working directory. */
export interface TypeModule {
  /** The absolute path of a file, or a specifier to import from the folder `from`. */
  readonly module: string;
  readonly from?: string;
}

export interface LoadStoreTypesOptions {
  /** The folder for relative paths and package names. Default: the working directory. */
  readonly from?: string;
  /** Types that the modules must not define again. Default: the built-in ones. */
  readonly known?: readonly StoreType[];
}

/**
 * Returns all store types that the modules export. A module is a file, the folder of a package, or the name
 * of an installed package. Throws `not-found` if it does not exist, `failed-precondition` if it cannot be
 * loaded or has no store type, and `already-exists` if it defines a known type. The message has one line.
 */
export async function loadStoreTypes(
  modules: readonly string[],
  options: LoadStoreTypesOptions = {},
): Promise<StoreType[]> {
  checkArguments(
    "loadStoreTypes",
    [modules, options],
    ["the modules: array", { from: "string?", known: "array?" }],
  );
  const { from = process.cwd(), known = shippedStoreTypes } = options;
  const loaded = await loadTypeModules(
    modules.map((name) => locate(name, from)),
    known,
  );
  return loaded.flatMap(({ types }) => types);
}

export interface LoadedModule {
  readonly module: TypeModule;
  readonly types: readonly StoreType[];
}

/** Like `loadStoreTypes`. The same type may occur more than once. */
export async function loadTypeModules(
  modules: readonly TypeModule[],
  known: readonly StoreType[],
): Promise<LoadedModule[]> {
  const taken = new Map(known.map((type) => [type.type, { type, by: "this node already has" }]));
  const loaded: LoadedModule[] = [];
  for (const module of modules) {
    const exported = await typesOf(module);
    const types = exported.filter((type) => taken.get(type.type)?.type !== type);
    for (const type of types) {
      const other = taken.get(type.type);
      if (other !== undefined) throw isTaken(module, type, other.by);
      taken.set(type.type, { type, by: `${module.module} has` });
    }
    if (types.length > 0) loaded.push({ module, types });
  }
  return loaded;
}

/** Resolves a module that a person named. Throws `not-found` for a path that does not exist. */
export function locate(name: string, from: string): TypeModule {
  const path = resolve(from, name);
  if (!existsSync(path)) {
    if (/^\.{0,2}[/\\]|^[A-Za-z]:[/\\]|\.[cm]?[jt]s$/.test(name))
      throw notFound(name, `${path} does not exist`);
    return { module: name, from: resolve(from) };
  }
  return statSync(path).isDirectory() ? packageIn(path, name) : { module: path };
}

/** Uses the package's name if it has `exports`, so that they apply. Otherwise uses `main`. */
function packageIn(directory: string, given: string): TypeModule {
  const manifest = join(directory, "package.json");
  if (!existsSync(manifest)) {
    throw notFound(given, `${directory} has no package.json: name the file to load`);
  }
  try {
    const { name, exports, main } = readJson(manifest) as Record<string, unknown>;
    if (typeof name === "string" && exports !== undefined) return { module: name, from: directory };
    return { module: join(directory, typeof main === "string" ? main : "index.js") };
  } catch (error) {
    throw failed({ module: manifest }, error);
  }
}

async function typesOf(module: TypeModule): Promise<readonly StoreType[]> {
  const { exported, id } = await importModule(module);
  // Node puts the exports of a CommonJS module that it cannot name into the default export.
  const values = [exported, exported["default"]].flatMap((each) => Object.values(each ?? {}));
  const types = typesAmong(values);
  // Node runs a module only once in a process, so a type keeps the id of the text that it was made from.
  for (const type of types) if (type.build === undefined) Reflect.set(type, "build", { id });
  if (types.length > 0) return types;
  throw new LatticeError(
    "failed-precondition",
    `${module.module} does not export a store type: export the result of defineStore from @lattice/store`,
  );
}

async function importModule(module: TypeModule): Promise<{ exported: Record<string, unknown>; id: string }> {
  const url = await urlOf(module);
  const path = fileURLToPath(url);
  if (!existsSync(path)) {
    const hint = existsSync(dirname(path)) ? "" : "; build the package first";
    throw notFound(module.module, `${path} does not exist${hint}`);
  }
  try {
    return { id: hashModule(path), exported: (await import(url)) as Record<string, unknown> };
  } catch (error) {
    throw failed(module, error);
  }
}

async function urlOf({ module, from }: TypeModule): Promise<string> {
  return from === undefined ? pathToFileURL(module).href : await resolvePackage(module, from);
}

const RESOLVE = "process.stdout.write(import.meta.resolve(process.argv[1]))";

/**
 * Resolves a package like an `import` in the folder `from`. `import.meta.resolve` does that only for the
 * calling module, so this runs another Node process there.
 */
async function resolvePackage(name: string, from: string): Promise<string> {
  if (!existsSync(from)) throw notFound(name, `the directory ${from} no longer exists`);
  // Otherwise Electron would start its app again.
  const env = { ...process.env, NODE_OPTIONS: "", ELECTRON_RUN_AS_NODE: "1" };
  try {
    const args = ["--input-type=module", "--eval", RESOLVE, name];
    const { stdout } = await promisify(execFile)(process.execPath, args, {
      cwd: from,
      env,
      windowsHide: true,
    });
    if (stdout.startsWith("file:")) return stdout;
    throw notFound(name, "it is not a file or a package");
  } catch (error) {
    if (error instanceof LatticeError) throw error;
    const { stderr = "" } = error as { stderr?: string };
    const why = /^\w*Error \[ERR_(\w+)\]: (.*)$/m.exec(stderr);
    if (why === null || why[1] === "MODULE_NOT_FOUND" || why[1] === "INVALID_MODULE_SPECIFIER")
      throw notFound(name, `there is no such file, and no such package installed in ${from}`);
    throw failed({ module: name }, new Error(why[2]));
  }
}

function notFound(name: string, why: string): LatticeError {
  return new LatticeError("not-found", `cannot find the store types ${name}: ${why}`);
}

function failed({ module }: TypeModule, cause: unknown): LatticeError {
  const text = cause instanceof Error ? cause.message : String(cause);
  const why = text.split(/[\r\n]/, 1)[0]!.trim() || "no reason given";
  return new LatticeError("failed-precondition", `cannot load the store types ${module}: ${why}`, { cause });
}

function isTaken({ module }: TypeModule, { type }: StoreType, by: string): LatticeError {
  return new LatticeError("already-exists", `${module} has the store type ${type}, which ${by}`);
}
