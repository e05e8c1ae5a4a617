/** What a published library does not contain. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../run.ts";
import { packageFolder } from "../workspace.ts";
import { readManifest } from "./pack.ts";

/**
 * These stay dependencies. A program has the runtime of protobuf once, because generated code and our types share its
 * classes, and likewise Yjs. The others are types or tools, or belong to the program's own tests.
 */
export const SHARED: readonly string[] = [
  "@protobuf-ts/runtime",
  "@protobuf-ts/runtime-rpc",
  "yjs",
  "y-protocols",
  "lib0",
  "@standard-schema/spec",
  "@bufbuild/buf",
  "@protobuf-ts/plugin",
  "vitest",
];

type Ranges = Readonly<Record<string, string>>;

export interface Dependencies {
  readonly version: string;
  readonly dependencies: Ranges;
  readonly peerDependencies?: Ranges;
}

/** `more` are packages of ours. */
export function peersOf({ version, peerDependencies }: Dependencies, more: readonly string[]): Ranges {
  const names = [...more, ...Object.keys(peerDependencies ?? {})].toSorted();
  // Sessions use parts of the kernel that may change in any release.
  const ours = (name: string): string => (name === "@lattice/kernel" ? version : `^${version}`);
  return Object.fromEntries(
    names.map((name) => [name, name.startsWith("@lattice/") ? ours(name) : peerDependencies![name]!]),
  );
}

/**
 * `staged` is the folder of the package. Our types may mention the runtime of protobuf even if the package itself does not
 * depend on it, and a package that contains rows needs what `@lattice/yjs` needs.
 */
export function sharedOf({ dependencies, peerDependencies = {} }: Dependencies, staged: string): Ranges {
  const store = manifestOf("store");
  const yjs = manifestOf("yjs");
  const files = globSync("{dist/**/*.js,types/**/*.ts}", { cwd: staged });
  const code = files.map((file) => readFileSync(join(staged, file), "utf8")).join("\n");
  const imported = Object.entries({ ...yjs.dependencies, ...yjs.peerDependencies }).filter(([name]) =>
    new RegExp(String.raw`(from|import)\s*\(?"${name}["/]`).test(code),
  );
  const all = Object.entries({ ...store.dependencies, ...Object.fromEntries(imported), ...dependencies });
  return Object.fromEntries(all.filter(([name]) => SHARED.includes(name) && !(name in peerDependencies)));
}

function manifestOf(name: string): Dependencies {
  return readManifest(join(root, packageFolder(name))) as unknown as Dependencies;
}
