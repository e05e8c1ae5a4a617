/** The files that a site serves, by their paths. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { build, type BuildOptions } from "esbuild";
import { packageFolder } from "../../scripts/workspace.ts";
import { previousPackages } from "../harness/releases/index.ts";

export type PageFiles = ReadonlyMap<string, Uint8Array | string>;

/** `@lattice/browser` as it is published. */
const BUNDLE = join(import.meta.dirname, "../../packages/sdk/browser/dist/page");

const HTML = `<!doctype html><link rel="icon" href="data:,"><script type="module" src="/main.js"></script>`;

/** Test files share their process, so this is built once. */
let builtMemberPage: Promise<PageFiles> | undefined;

/** member.program.ts and its worker. */
export function memberPage(): Promise<PageFiles> {
  const entryPoints = {
    main: join(import.meta.dirname, "member.program.ts"),
    "worker.program": join(import.meta.dirname, "worker.program.ts"),
  };
  return (builtMemberPage ??= bundled({ entryPoints }, { browser: BUNDLE }));
}

/** The program of an app with its worker, on today's packages or on those of the previous release. */
export function appPage(main: string, { isPrevious = false } = {}): Promise<PageFiles> {
  const app = isPrevious && join(previousPackages(["app"]), "node_modules/@lattice/app/dist/page");
  const worker = app
    ? join(app, "page-worker.js")
    : join(import.meta.dirname, "../../packages/sdk/app/src/devices/page-worker.ts");
  const entryPoints = { main, "page-worker": worker };
  return bundled({ entryPoints }, app ? { app } : {});
}

/** A page that loads the entry `main`. `builds` names packages, each with a folder of scripts that replaces its sources. */
export async function bundled(
  options: BuildOptions,
  builds: Readonly<Record<string, string>> = {},
): Promise<PageFiles> {
  const { outputFiles } = await build({
    ...options,
    conditions: ["@lattice/source"],
    plugins: Object.entries(builds).map(([name, folder]) => ({
      name,
      setup: (bundler) =>
        bundler.onResolve({ filter: new RegExp(`${packageFolder(name)}/src/\\w+\\.ts$`) }, ({ path }) => ({
          path: join(folder, `${basename(path, ".ts")}.js`),
        })),
    })),
    target: "es2022",
    bundle: true,
    splitting: true,
    format: "esm",
    outdir: "page",
    write: false,
  });
  const scripts = outputFiles.map(({ path, contents }) => [basename(path), contents] as const);
  return new Map<string, Uint8Array | string>([["index.html", HTML], ...scripts]);
}

export function builtExample(name: string): PageFiles {
  return filesIn(join(import.meta.dirname, "../../examples", name, "dist"));
}

export function filesIn(folder: string): PageFiles {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
    statSync(join(folder, name)).isFile(),
  );
  return new Map(names.map((name) => [name, readFileSync(join(folder, name))]));
}
