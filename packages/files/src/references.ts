/** Asks the type of a store which files its state and its cut writes refer to, once for each state of the tables that it reads. */
import type { Store, State } from "@lattice/kernel";
import { equalBytes, hlcToMs, isFileRef, type FileRef, type PubKey } from "@lattice/model";
import { keyOf } from "./disk/chunk-list.ts";
import type { Reference } from "./store-host.ts";

type References = ReadonlyMap<string, Reference>;

type NamedFile = FileRef & { readonly name?: Uint8Array };
type RevocationsOf = (author: PubKey) => readonly { readonly sinceMs: number }[];

const NONE: References = new Map();

/** Returns `StoreHost.references` for a store. */
export function referencesOf(store: Store): () => References {
  let last = NONE;
  let lastDigest: Uint8Array = new Uint8Array();
  /** The digests of the tables that `last` was read from; undefined if the state was incomplete. */
  let sources: Map<string, Uint8Array> | undefined;
  return () => {
    const { state, gate, type } = store;
    if (state === undefined || !store.isOpen || gate.find("rebuilding")) return NONE;
    const digest = state.digest();
    if (equalBytes(digest, lastDigest)) return last;
    const isUnchanged =
      state.isComplete && sources?.entries().every(([name, sum]) => equalBytes(sum, state.digestOf(name)));
    if (isUnchanged !== true) {
      const names = new Set<string>();
      const found = collect(type.files?.inState(watched(state.tables, names)) ?? []);
      if (!isSame(found, last)) last = found;
      sources = state.isComplete
        ? new Map(names.values().map((name) => [name, state.digestOf(name)]))
        : undefined;
    }
    lastDigest = digest;
    return last;
  };
}

/** Returns `StoreHost.cutReferences` for a store. */
export function cutReferencesOf(store: Store, revocationsOf: RevocationsOf): () => References {
  let last = NONE;
  let lastVersion: Uint8Array = new Uint8Array();
  return () => {
    const { state, gate, type } = store;
    if (state === undefined || !store.isOpen || gate.find("rebuilding")) return NONE;
    const version = state.cutWrites()?.version;
    if (version === undefined) return NONE;
    if (equalBytes(version, lastVersion)) return last;
    const found = collect(filesOfCutWrites(type, state, revocationsOf));
    if (!isSame(found, last)) last = found;
    lastVersion = version;
    return last;
  };
}

/** Adds each table that is read to `names`. A type may open more tables than it reads. */
function watched(tables: State["tables"], names: Set<string>): State["tables"] {
  return {
    table(name) {
      const use = (): ReturnType<State["tables"]["table"]> => {
        names.add(name);
        return tables.table(name);
      };
      return {
        get: (key) => use().get(key),
        has: (key) => use().has(key),
        range: (range) => use().range(range),
        count: () => use().count(),
      };
    },
  };
}

/** Leaves out the writes that a revoker has chosen to cut, such as a thief's, and those that only break a rule of the type. */
function* filesOfCutWrites(
  { files }: Store["type"],
  state: State,
  revocationsOf: RevocationsOf,
): Iterable<NamedFile> {
  if (files?.ofOp === undefined) return;
  for (const id of state.cutWrites()?.ids() ?? []) {
    const op = state.cutOp(id);
    if (op === undefined || !files.inOp(op.payload)) continue;
    const revocations = revocationsOf(op.author);
    const isChosen = revocations.some(({ sinceMs }) => sinceMs > 0 && sinceMs <= hlcToMs(op.timestamp));
    if (revocations.length > 0 && !isChosen) yield* files.ofOp(op.payload);
  }
}

function collect(files: Iterable<NamedFile>): References {
  const found = new Map<string, { file: FileRef; names: Uint8Array[] }>();
  for (const { size, hash, name } of files) {
    const file = { size, hash: new Uint8Array(hash) };
    if (!isFileRef(file)) continue;
    const key = keyOf(file);
    if (!found.has(key)) found.set(key, { file, names: [] });
    if (name !== undefined) found.get(key)!.names.push(new Uint8Array(name));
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
