/**
 * Remembers modules with store types in `types.json`. Only the owner of the data directory uses the file.
 *
 * Invariants
 *  1. If a module named now fails to load, the node does not start. If a remembered one fails, there is a
 *     warning and stores of its types stay closed.
 *  2. A module named now replaces remembered ones for its types. A remembered module without any type left is
 *     forgotten.
 *  3. The file decides which code runs, so it is ignored unless the user who runs the node owns it and nobody
 *     else can write to it.
 */
import { advice, isOutOfRoom, LatticeError, reason, systemErrorName, type Reason } from "@lattice/model";
import { replaceFile } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { system } from "@lattice/system";
import { loadTypeModules, locate, type LoadedModule, type TypeModule } from "./load-store-types.ts";
import { readJson } from "./read-json.ts";

export interface GatherOptions {
  readonly file: string;
  /** As a person named them, relative to the working directory. */
  readonly named: readonly string[];
  /** Types that the node has anyway. */
  readonly known: readonly StoreType[];
}

export interface GatheredTypes {
  readonly types: readonly StoreType[];
  /** One line each. */
  readonly warnings: readonly Reason[];
}

/** Loads the named and the remembered modules, and remembers the named ones. */
export async function gatherStoreTypes({ file, named, known }: GatherOptions): Promise<GatheredTypes> {
  const warnings: Reason[] = [];
  const remembered = readRemembered(file, warnings);
  const modules = named.map((name) => locate(name, process.cwd()));
  const loaded = await loadTypeModules(modules, known);
  const replaced = new Set(loaded.flatMap(({ types }) => types.map(({ type }) => type)));
  const types = new Map([...known, ...loaded.flatMap((each) => each.types)].map((type) => [type.type, type]));
  const kept: RememberedModule[] = [];
  for (const row of remembered) {
    if (row.types.every((type) => replaced.has(type)) || modules.some((each) => isSame(each, row))) continue;
    kept.push(row);
    for (const type of await typesOfRemembered(row, warnings)) {
      if (!types.has(type.type)) types.set(type.type, type);
    }
  }
  if (loaded.length > 0) writeRemembered(file, [...kept, ...loaded.map(toRow)]);
  return { types: [...types.values()].slice(known.length), warnings };
}

interface RememberedModule extends TypeModule {
  readonly types: readonly string[];
}

function isSame(a: TypeModule, b: TypeModule): boolean {
  return a.module === b.module && a.from === b.from;
}

function toRow({ module, types }: LoadedModule): RememberedModule {
  return { ...module, types: types.map(({ type }) => type) };
}

async function typesOfRemembered(
  { types, ...module }: RememberedModule,
  warnings: Reason[],
): Promise<readonly StoreType[]> {
  try {
    const [loaded] = await loadTypeModules([module], []);
    return loaded!.types;
  } catch (error) {
    const { message } = LatticeError.from(error);
    warnings.push(
      reason`${types.join(", ")} is not available: ${message}; ${advice("load-type", "load its module again")}`,
    );
    return [];
  }
}

function readRemembered(file: string, warnings: Reason[]): readonly RememberedModule[] {
  try {
    assertOwn(file);
    const { modules } = (readJson(file) ?? {}) as { modules?: unknown };
    if (Array.isArray(modules) && modules.every(isRow)) return modules;
    throw new LatticeError("corrupt", "it does not list modules");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    const { message } = LatticeError.from(error);
    warnings.push(reason`${file} is ignored: ${message}; ${advice("load-type", "load the modules again")}`);
    return [];
  }
}

function assertOwn(file: string): void {
  if (!system.exposureOf(file).isWritable) return;
  throw new LatticeError("permission-denied", "other users can write to it");
}

function isRow(value: unknown): value is RememberedModule {
  const { module, from, types } = (value ?? {}) as Record<string, unknown>;
  return (
    typeof module === "string" &&
    (from === undefined || typeof from === "string") &&
    Array.isArray(types) &&
    types.length > 0 &&
    types.every((type) => typeof type === "string")
  );
}

function writeRemembered(file: string, modules: readonly RememberedModule[]): void {
  try {
    replaceFile(file, `${JSON.stringify({ modules }, undefined, 2)}\n`);
  } catch (error) {
    throw new LatticeError(
      isOutOfRoom(error) ? "disk-full" : "failed-precondition",
      `cannot write ${file}, which remembers the store types: error ${systemErrorName(error)}`,
      { cause: error },
    );
  }
}
