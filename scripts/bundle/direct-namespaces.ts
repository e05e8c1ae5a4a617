/**
 * Imports each namespace of generated messages straight from its file, instead of through the barrel that re-exports it.
 *
 * For `import { sync } from "@lattice/proto"`, esbuild builds an object that spells out the name of every message. For
 * `import * as sync`, it replaces each `sync.Frame` with the message itself, and needs no such object.
 */
import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Plugin } from "esbuild";
import { root, toSlashes } from "../run.ts";

/** The files of the barrels, by the names that they are imported with. */
const BARRELS: Readonly<Record<string, string>> = {
  "@lattice/proto": "packages/proto/src/index.ts",
  "@lattice/rows/client": "packages/types/rows/src/client.ts",
};

export const directNamespaces: Plugin = {
  name: "direct-namespaces",
  setup(bundler) {
    const namespaces = Object.entries(BARRELS).flatMap(([barrel, file]) =>
      namespacesOf(barrel, join(root, file)),
    );
    bundler.onLoad({ filter: /\.ts$/, namespace: "file" }, ({ path }) => {
      let contents = readFileSync(path, "utf8");
      for (const namespace of namespaces) {
        // Source maps publish this text, so it must not contain a path of the machine that builds.
        const file = `./${toSlashes(relative(dirname(path), namespace.file))}`;
        contents = importDirectly(contents, { ...namespace, file });
      }
      return { contents, loader: "ts" };
    });
  },
};

interface Namespace {
  readonly barrel: string;
  readonly name: string;
  readonly file: string;
}

function namespacesOf(barrel: string, path: string): Namespace[] {
  const reexports = readFileSync(path, "utf8").matchAll(/^export \* as (\w+) from "(.+)";$/gm);
  return Array.from(reexports, ([, name, file]) => ({
    barrel,
    name: name!,
    file: join(dirname(path), file!),
  }));
}

/** Moves one namespace out of a file's import from the barrel. Line numbers stay. */
export function importDirectly(source: string, { barrel, name, file }: Namespace): string {
  if (!source.includes(barrel)) return source;
  const nameInList = new RegExp(String.raw`(?<=[{,]\s*)${name}(?:,|(?=\s*\}))`);
  return source.replace(new RegExp(String.raw`^import \{[^}]*\} from "${barrel}";`, "m"), (statement) => {
    if (!nameInList.test(statement)) return statement;
    const rest = statement.replace(nameInList, "");
    return `${rest} import * as ${name} from ${JSON.stringify(file)};`;
  });
}
