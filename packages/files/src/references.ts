/** Asks the type of a store which files its state refers to, once for each state. */
import type { Store, State } from "@lattice/kernel";
import { equalBytes, isFileRef, type FileRef } from "@lattice/model";
import { keyOf } from "./disk/chunk-list.ts";
import type { Reference } from "./store-host.ts";

type References = ReadonlyMap<string, Reference>;

const NONE: References = new Map();

/** Returns `StoreHost.references` for a store. */
export function referencesOf(store: Store): () => References {
  let last = NONE;
  let lastDigest: Uint8Array = new Uint8Array();
  return () => {
    const { state, gate, type } = store;
    if (state === undefined || !store.isOpen || gate.find("rebuilding")) return NONE;
    const digest = state.digest();
    if (equalBytes(digest, lastDigest)) return last;
    const found = read(type, state);
    if (!isSame(found, last)) last = found;
    lastDigest = digest;
    return last;
  };
}

function read(type: Store["type"], state: State): References {
  const found = new Map<string, { file: FileRef; names: Uint8Array[] }>();
  for (const { size, hash, name } of type.files?.inState(state.tables) ?? []) {
    const file = { size, hash: new Uint8Array(hash) };
    if (!isFileRef(file)) continue;
    if (!found.has(keyOf(file))) found.set(keyOf(file), { file, names: [] });
    if (name !== undefined) found.get(keyOf(file))!.names.push(new Uint8Array(name));
  }
  return found;
}

function isSame(a: References, b: References): boolean {
  const hasSameNames = ([key, { names }]: [string, Reference]): boolean => {
    const others = b.get(key)?.names;
    return others?.length === names.length && names.every((name, at) => equalBytes(name, others[at]!));
  };
  return a.size === b.size && [...a].every(hasSameNames);
}
