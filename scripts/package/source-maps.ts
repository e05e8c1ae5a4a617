import { globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { root, toSlashes } from "../run.ts";
import { lineMappings } from "./line-mappings.ts";
import { findLocalPath } from "./local-paths.ts";

interface SourceMap {
  mappings: string;
  names: string[];
  sources: string[];
  sourcesContent?: (string | null)[] | undefined;
  ignoreList?: number[];
}

/**
 * Makes the source maps of a bundle fit for publication: they name sources as in this repository, and contain only
 * ours that are not generated. Debuggers skip the others.
 */
export function publishSourceMaps(dist: string): void {
  for (const file of globSync("**/*.map", { cwd: dist })) {
    const raw = readFileSync(join(dist, file), "utf8");
    // Even a source that is removed below has gone into the hash in the name of its chunk.
    const local = findLocalPath(
      raw,
      ["apps", "node_modules", "packages", "scripts"].map((name) => join(root, name)),
    );
    if (local !== undefined) throw new Error(`${file} contains the path ${local}: make it relative`);
    const map = JSON.parse(raw) as SourceMap;
    const names = map.sources.map((source) =>
      nameOf(toSlashes(relative(root, resolve(dist, dirname(file), source)))),
    );
    const isOther = names.map((name) => /^node_modules\/|\/src\/gen\//.test(name));
    map.mappings = lineMappings(map.mappings);
    map.names = [];
    map.sources = names;
    // Vite warns of a source that is null.
    map.sourcesContent = map.sourcesContent?.map((text, at) => (isOther[at] === true ? "" : text));
    map.ignoreList = names.flatMap((_, at) => (isOther[at] === true ? [at] : []));
    writeFileSync(join(dist, file), JSON.stringify(map));
  }
}

/** For a bundle that is published without its source maps. */
export function removeMapReferences(dist: string): void {
  for (const file of globSync("*.js", { cwd: dist })) {
    const code = readFileSync(join(dist, file), "utf8");
    writeFileSync(join(dist, file), code.replace(/^\/\/# sourceMappingURL=.*\n?/m, ""));
  }
}

function nameOf(path: string): string {
  const [, inPackage] = /.*(node_modules\/.+)$/.exec(path) ?? [];
  const [, ofPlugin] = /\/([a-z-]+:[^/]+)$/.exec(path) ?? [];
  return inPackage ?? ofPlugin ?? path;
}
