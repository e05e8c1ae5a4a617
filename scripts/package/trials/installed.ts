/** Checks what a package manager has put into a folder. */
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";

export interface Installed {
  readonly packages: number;
  readonly mebibytes: number;
  readonly isNative: boolean;
}

/** Counts each package once, wherever the package manager keeps it. */
export function installedIn(folder: string): Installed {
  const files = globSync("node_modules/**/*", { cwd: folder }).filter((file) =>
    statSync(join(folder, file)).isFile(),
  );
  const names = files.flatMap(
    (file) => /.*node_modules\/((?:@[^/]+\/)?[^./][^/]*)\/package\.json$/.exec(file)?.[1] ?? [],
  );
  const bytes = files.reduce((sum, file) => sum + statSync(join(folder, file)).size, 0);
  return {
    packages: new Set(names).size,
    mebibytes: bytes / 2 ** 20,
    isNative: files.some((file) => file.endsWith(".node")),
  };
}

export function assertWithin({ packages, mebibytes, isNative }: Installed, found: Installed): void {
  const isTooMuch = found.packages > packages || found.mebibytes > mebibytes || (found.isNative && !isNative);
  if (isTooMuch) throw new Error(`too much is installed: ${JSON.stringify(found)}`);
}

/** Throws if a file of ours refers to a source map that is missing. */
export function assertMapsResolve(folder: string): void {
  const pattern = "{.,my-app}/node_modules/{@lattice/*,lattice/apps/cli}/{dist,types}/**/*.{js,ts}";
  for (const file of globSync(pattern, { cwd: folder })) {
    const [, map] = /^\/\/# sourceMappingURL=(.+)$/m.exec(readFileSync(join(folder, file), "utf8")) ?? [];
    if (map !== undefined && !existsSync(join(folder, dirname(file), map)))
      throw new Error(`${file} refers to the source map ${map}, which is missing`);
  }
}
