/**
 * The package of a library: its code in one bundle and its types, both with what they need of our other packages. So
 * each package can be installed alone.
 */
import { cpSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { buildSync } from "esbuild";
import { bundle } from "../bundle/bundle.ts";
import { bundleInspector } from "../bundle/bundle-inspector.ts";
import { bundleNoticeWorker } from "../bundle/bundle-notice-worker.ts";
import { bundlePage, inspectedEntry } from "../bundle/bundle-page.ts";
import { nativeDependencies } from "../bundle/native-code.ts";
import { root } from "../run.ts";
import { APP_ENTRIES, bundleApp } from "./bundle-app.ts";
import { bundleBindings } from "./bundle-bindings.ts";
import { peersOf, SHARED, sharedOf, type Dependencies } from "./dependencies.ts";
import { copyDeclarations } from "./declarations.ts";
import { thirdPartyNotices } from "./notices.ts";
import { readManifest } from "./pack.ts";
import { bundlePlatformImports } from "./platform-imports.ts";
import { publishSourceMaps } from "./source-maps.ts";
import { packageFolder } from "../workspace.ts";

export interface Library {
  /** Below `packages`. */
  readonly folder: string;
  /** Whether browsers can load it too, so that it has no native code. */
  readonly isForBrowsers?: boolean;
  /** Whether its source maps contain the sources, for debuggers. Stack traces work without. Default: true. */
  readonly withSources?: boolean;
  /** Folders of this repository that the package also contains. */
  readonly also?: readonly string[];
  /** Our packages that it does not contain, because a program must have one copy of them. */
  readonly peers?: readonly string[];
}

/** In the order of publication: each comes after its peers. */
export const LIBRARIES: readonly Library[] = [
  { folder: "store", isForBrowsers: true },
  { folder: "kvstore", isForBrowsers: true },
  { folder: "logstore", isForBrowsers: true },
  { folder: "set", isForBrowsers: true },
  { folder: "counter", isForBrowsers: true },
  { folder: "list", isForBrowsers: true },
  { folder: "yjs", isForBrowsers: true },
  { folder: "rows", isForBrowsers: true },
  { folder: "runtime" },
  { folder: "app", isForBrowsers: true },
  { folder: "react", isForBrowsers: true, peers: ["@lattice/app"] },
  { folder: "screens", isForBrowsers: true, peers: ["@lattice/app", "@lattice/react"] },
  { folder: "bindings", isForBrowsers: true, withSources: false },
  { folder: "vite", withSources: false },
  { folder: "http-client", isForBrowsers: true },
  { folder: "browser", isForBrowsers: true },
  // Its installation has a size limit.
  { folder: "kernel", withSources: false },
  { folder: "stream", withSources: false, peers: ["@lattice/kernel"] },
  { folder: "api" },
  { folder: "testkit", also: ["proto/lattice/options"] },
];

interface Entry {
  readonly types: string;
  readonly "@lattice/source": string;
}

interface LibraryManifest extends Dependencies {
  /** A string names a stylesheet. */
  readonly exports: Readonly<Record<string, Entry | string>>;
  readonly bin?: Readonly<Record<string, string>>;
}

/** The start of the entries for our own packages, which bundle what they use of them. */
const INTERNAL = "./internal";
/** Storages start it as a worker thread and look for it beside the chunks. */
const WORKER = join(root, "packages/storage/src/lmdb/merge-worker.ts");
/** The same for the process that listens for pages. */
const GATEWAY = join(root, "packages/net/src/browsers/browser-gateway.ts");
/** The same for the process that works on a keeper's backup. */
const BACKUP = join(root, "packages/runtime/src/keeper/backup/keeper-backup.ts");

const BUNDLERS: Readonly<Record<string, typeof bundle>> = {
  browser: ({ outdir, withSources }) => bundlePage({ outdir, withSources }),
  app: bundleApp,
  bindings: bundleBindings,
};

export async function stageLibrary(library: Library, into: string): Promise<object> {
  const { folder, isForBrowsers = false, withSources = true, also = [], peers = [] } = library;
  const source = join(root, packageFolder(folder));
  const manifest = readManifest(source) as unknown as LibraryManifest;
  const peerDependencies = peersOf(manifest, peers);
  const external = [...SHARED, ...Object.keys(peerDependencies)];
  const published = Object.entries(manifest.exports).filter(([subpath]) => !subpath.startsWith(INTERNAL));
  const entries = published.flatMap(([subpath, entry]) => {
    if (typeof entry === "string") return [];
    const name = entry["@lattice/source"].replace(/^\.\/src\/|\.ts$/g, "");
    return [{ subpath, name, types: join(source, entry.types) }];
  });
  const programs = Object.values(manifest.bin ?? {}).map((file) => file.replace(/^\.\/dist\/|\.js$/g, ""));
  const options = {
    name: `@lattice/${folder}`,
    entries: Object.fromEntries([
      ...[...entries.map(({ name }) => name), ...programs].map((name) => [
        name,
        join(source, "src", `${name}.ts`),
      ]),
      ...(isForBrowsers || ["vite", "stream"].includes(folder) ? [] : [["merge-worker", WORKER]]),
      ...(folder === "runtime"
        ? [
            ["browser-gateway", GATEWAY],
            ["keeper-backup", BACKUP],
          ]
        : []),
    ]) as Record<string, string>,
    ...(folder === "runtime" && { main: join(source, "src/index.ts") }),
    outdir: join(into, "dist"),
    external,
    isForBrowsers,
    isMovable: !isForBrowsers,
    withSources,
    // The bundlers of pages need the comments that mark code as free of side effects.
    isCompact: !isForBrowsers,
  };
  const bundled = await (BUNDLERS[folder] ?? bundle)(options);
  const { imports, packages: more } = await bundlePlatformImports(bundled, options);
  const ofInspector = folder === "vite" ? await bundleInspector(options.outdir) : [];
  const ofWorker = folder === "vite" ? await bundleNoticeWorker(options.outdir) : [];
  const packages = [...new Set([...bundled.packages, ...more, ...ofInspector, ...ofWorker])];
  publishSourceMaps(join(into, "dist"));
  const styles = published.flatMap(([subpath, entry]) => {
    if (typeof entry !== "string") return [];
    // The files that it imports become part of it.
    buildSync({
      absWorkingDir: source,
      entryPoints: [entry],
      outfile: join(into, "dist", subpath),
      bundle: true,
    });
    return [[subpath, `./dist/${basename(subpath)}`]];
  });
  const places = copyDeclarations({
    entries: entries.map(({ types }) => types),
    into: join(into, "types"),
    external,
  });
  for (const path of also) cpSync(join(root, path), join(into, path), { recursive: true });
  cpSync(join(source, "README.md"), join(into, "README.md"));
  writeFileSync(join(into, "THIRD-PARTY-NOTICES.txt"), thirdPartyNotices(packages));
  const exported = entries.map(({ subpath, name, types }) => [
    subpath,
    {
      types: `./types/${places.get(types)}`,
      ...(folder === "app" && APP_ENTRIES[subpath]),
      ...(folder === "browser" && inspectedEntry(`./dist/${name}.js`)),
      default: `./dist/${name}.js`,
    },
  ]);
  const {
    scripts: _scripts,
    devDependencies: _dev,
    imports: _imports,
    ...own
  } = manifest as LibraryManifest & Record<string, unknown>;
  return {
    ...own,
    sideEffects: styles.length > 0 && ["*.css"],
    ...(Object.keys(imports).length > 0 && { imports }),
    exports: {
      ...Object.fromEntries([...exported, ...styles]),
      "./package.json": "./package.json",
    } as object,
    files: ["dist", "types", "THIRD-PARTY-NOTICES.txt", ...also],
    dependencies: sharedOf(manifest, into),
    ...(Object.keys(peerDependencies).length > 0 && { peerDependencies }),
    ...(!isForBrowsers && { optionalDependencies: nativeDependencies(packages) }),
  };
}
