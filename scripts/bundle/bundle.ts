/** Bundles code for Node, with all packages that it needs except for their native code. */
import { join, resolve } from "node:path";
import { build, type BuildOptions, type Plugin } from "esbuild";
import { root } from "../run.ts";
import { lazyCommonJs, parserOnly, requiredHttp } from "./adapted-packages.ts";
import { bundledPackages } from "./bundled-packages.ts";
import { lateParts } from "./late-parts.ts";
import { nativeCode } from "./native-code.ts";

export interface BundleOptions {
  /** The name of the package that the bundle is published in. */
  readonly name: string;
  readonly entries: Readonly<Record<string, string>>;
  /** The file of an entry that programs have loaded before any dynamic import; see late-parts.ts. */
  readonly main?: string;
  readonly outdir: string;
  /** Packages that remain dependencies. */
  readonly external?: readonly string[];
  /** For both Node and browsers. */
  readonly isForBrowsers?: boolean;
  /** Whether a program's own bundler may take this code in. `import.meta` then still tells where its package is. */
  readonly isMovable?: boolean;
  /** Whether the source maps contain the sources, which the published packages do not have. */
  readonly withSources?: boolean;
  /** Without comments and indentation. Names stay. */
  readonly isCompact?: boolean;
  /** Replaces the options for Node or for browsers. */
  readonly overrides?: BuildOptions;
}

export interface Bundled {
  /** Paths of the files that were written. */
  readonly files: readonly string[];
  readonly bytes: number;
  /** Folders of the included packages, relative to the repository. Their licences must be published too. */
  readonly packages: readonly string[];
}

export async function bundle(options: BundleOptions): Promise<Bundled> {
  const { entries, outdir, external = [], isForBrowsers = false, withSources = false } = options;
  const platform = options.overrides ?? (isForBrowsers ? FOR_BROWSERS : FOR_NODE);
  const { metafile } = await build({
    // Comments and hashes contain paths relative to this folder.
    absWorkingDir: root,
    entryPoints: entries,
    outdir,
    bundle: true,
    splitting: true,
    format: "esm",
    sourcemap: true,
    ...platform,
    ...(options.main !== undefined && { plugins: [lateParts(options.main), ...platform.plugins!] }),
    ...(options.isCompact === true && { minifyWhitespace: true, lineLimit: 200 }),
    ...(options.isMovable === true && { inject: [join(import.meta.dirname, "installed-meta.ts")] }),
    // Only an app's own bundler knows whether it builds for development.
    define: { PACKAGE_NAME: JSON.stringify(options.name), "process.env.NODE_ENV": "process.env.NODE_ENV" },
    conditions: ["@lattice/source", ...(options.overrides?.conditions ?? [])],
    chunkNames: "[name]-[hash]",
    sourcesContent: withSources,
    external: ["node:*", ...external],
    logLevel: "warning",
    metafile: true,
  });
  const outputs = Object.entries(metafile.outputs);
  assertPublished(
    options.name,
    outputs.flatMap(([, { imports }]) => imports.map(({ path }) => path)),
  );
  return {
    files: outputs.map(([path]) => resolve(root, path)),
    bytes: outputs.reduce((sum, [path, { bytes }]) => sum + (path.endsWith(".js") ? bytes : 0), 0),
    packages: bundledPackages(Object.keys(metafile.inputs)),
  };
}

/** Packed packages have no entry `/internal`, so such an import would fail only for users. */
function assertPublished(name: string, imports: readonly string[]): void {
  const internal = imports.find((path) => /^@lattice\/[^/]+\/internal/.test(path));
  if (internal !== undefined)
    throw new Error(`${name} imports ${internal}, which its packed peer lacks: use a published entry`);
}

const FOR_NODE: BuildOptions = {
  platform: "node",
  target: "node22",
  banner: {
    js: [
      'import { createRequire as createRequireHere } from "node:module";',
      // `import.meta` is empty once a program has bundled this code as CommonJS.
      "const FILE_HERE = import.meta.url ?? __filename;",
      // CommonJS packages in the bundle load Node's modules with `require`.
      "const require = createRequireHere(FILE_HERE);",
    ].join(" "),
  },
  plugins: [nativeCode, requiredHttp, parserOnly, lazyCommonJs],
};

/** Leaves the choice between Node and browsers to whoever loads the bundle; see platform-imports.ts. */
const conditionalImports: Plugin = {
  name: "conditional-imports",
  setup(bundler) {
    bundler.onResolve({ filter: /^#(platform|ed25519)$/ }, ({ path }) => ({
      path,
      external: true,
      sideEffects: false,
    }));
  },
};

/** Otherwise the bundle keeps imports of nothing, about which the bundlers of pages warn. */
export const sharedProtobuf: Plugin = {
  name: "shared-protobuf",
  setup(bundler) {
    bundler.onResolve({ filter: /^@protobuf-ts\// }, ({ path }) => ({
      path,
      external: true,
      sideEffects: false,
    }));
  },
};

export const FOR_BROWSERS: BuildOptions = {
  platform: "neutral",
  target: "es2022",
  mainFields: ["module", "main"],
  plugins: [conditionalImports, sharedProtobuf],
};
