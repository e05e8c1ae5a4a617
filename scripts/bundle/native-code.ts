/**
 * Bundles packages with native code, except for that code: each platform has a package of its own for it, which the
 * bundle finds at run time. The published package has these as optional dependencies.
 */
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Plugin } from "esbuild";
import { findPackage } from "./find-package.ts";

interface NativePackage {
  readonly name: string;
  /** The chain of dependencies through which it is found in the workspace. */
  readonly through: readonly string[];
}

const STORAGE = ["@lattice/runtime", "@lattice/storage"];
const NET = ["@lattice/runtime", "@lattice/net"];
const NATIVE_PACKAGES: readonly NativePackage[] = [
  { name: "koffi", through: ["@lattice/system"] },
  { name: "lmdb", through: STORAGE },
  { name: "@chainsafe/libp2p-quic", through: NET },
  { name: "@matrixai/quic", through: NET },
  { name: "node-datachannel", through: [...NET, "@libp2p/webrtc"] },
];

/** WebTransport's package names these, but the registry lacks their version. pnpm then refuses the whole installation. */
const UNAVAILABLE = /^@matrixai\/quic-(darwin|win32)-/;

/** An alias, because an absolute path would get into source maps and into the names of chunks. */
const FINDER = '"lattice:require-through"';

/** Returns code for a `require` that finds the dependencies of a package. */
function requireFor(name: string): string {
  const { through } = NATIVE_PACKAGES.find((each) => each.name === name)!;
  return `requireThrough(${JSON.stringify([...through, name])})`;
}

export const nativeCode: Plugin = {
  name: "native-code",
  setup(bundler) {
    bundler.onResolve({ filter: /^lattice:require-through$/ }, () => ({
      path: join(import.meta.dirname, "require-through.ts"),
    }));
    bundler.onResolve({ filter: /^lattice:errors$/ }, () => ({
      path: join(import.meta.dirname, "../../packages/model/src/errors.ts"),
    }));
    bundler.onLoad(
      { filter: /[/\\]node_modules[/\\](koffi|@chainsafe[/\\]libp2p-quic)[/\\].*\.js$/ },
      ({ path }) => {
        const source = readFileSync(path, "utf8");
        const own = "createRequire(import.meta.url)";
        if (!source.includes(own)) return undefined;
        const name = NATIVE_PACKAGES.find((each) =>
          path.replaceAll("\\", "/").includes(`/node_modules/${each.name}/`),
        )!.name;
        return {
          contents: `import { requireThrough } from ${FINDER};\n${source.replaceAll(own, requireFor(name))}`,
        };
      },
    );
    // Their own loaders would first try folders above the bundle, which belong to somebody else.
    bundler.onLoad({ filter: /[/\\]@matrixai[/\\]quic[/\\]dist[/\\]native[/\\]quiche\.js$/ }, () => ({
      contents: firstBinary("@matrixai/quic", "@matrixai/quic-", [""]),
    }));
    bundler.onLoad({ filter: /[/\\]lib[/\\]node-datachannel\.mjs$/ }, () => ({
      contents: firstBinary("node-datachannel", "@node-datachannel/", ["", "-gnu", "-musl", "-msvc"]),
    }));
    // Programs can import the bundle on platforms without this native code, as long as they open no directory.
    bundler.onResolve(
      { filter: /^(lmdb|koffi)$/ },
      async ({ path, kind, resolveDir, namespace, pluginData }) => {
        if (namespace === "at-first-use" || pluginData === "resolving") return undefined;
        const found = await bundler.resolve(path, { resolveDir, kind, pluginData: "resolving" });
        return { path, namespace: "at-first-use", pluginData: found.path };
      },
    );
    bundler.onLoad({ filter: /./, namespace: "at-first-use" }, ({ path, pluginData }) => ({
      contents: atFirstUse(path, `./${basename(pluginData as string)}`),
      resolveDir: dirname(pluginData as string),
    }));
    // Finds the native code of LMDB. Without it, the bundle would need the whole package.
    bundler.onResolve({ filter: /^node-gyp-build-optional-packages$/ }, () => ({
      path: "lmdb",
      namespace: "binary",
    }));
    bundler.onLoad({ filter: /./, namespace: "binary" }, () => ({
      contents: LMDB_BINARY,
      resolveDir: import.meta.dirname,
    }));
    // LMDB's default encoding, which we do not use.
    bundler.onResolve({ filter: /^msgpackr$/ }, ({ path }) => ({ path, namespace: "unused" }));
    bundler.onLoad({ filter: /./, namespace: "unused" }, () => ({ contents: "export class Encoder {}" }));
  },
};

/** Returns a module with the exports of LMDB and koffi that we use, which loads the package when one of them is used. */
function atFirstUse(name: string, path: string): string {
  return `
    import { LatticeError } from "lattice:errors";
    function real() {
      try {
        return require(${JSON.stringify(path)});
      } catch (cause) {
        const here = process.platform + "-" + process.arch;
        const text = "the native code of ${name} for " + here + " is missing or cannot load: install Lattice on this machine, with its optional dependencies";
        throw new LatticeError("failed-precondition", text, { cause });
      }
    }
    export const open = (options) => real().open(options);
    export const load = (name) => real().load(name);
    export const errno = () => real().errno();
    export const struct = (members) => real().struct(members);
    export const pointer = (type) => real().pointer(type);
  `;
}

/** Returns a module that exports the first package for this platform that loads. */
function firstBinary(name: string, prefix: string, suffixes: readonly string[]): string {
  return `
    import { requireThrough } from ${FINDER};
    function load() {
      for (const suffix of ${JSON.stringify(suffixes)}) {
        try {
          return ${requireFor(name)}("${prefix}" + process.platform + "-" + process.arch + suffix);
        } catch {}
      }
      throw new Error("${name} has no native code for this platform");
    }
    export default load();
  `;
}

const LMDB_BINARY = `
  import { readdirSync } from "node:fs";
  import { dirname, join } from "node:path";
  import { requireThrough } from ${FINDER};
  const require = ${requireFor("lmdb")};
  export default function load() {
    const folder = dirname(require.resolve(\`@lmdb/lmdb-\${process.platform}-\${process.arch}\`));
    let failure;
    // On Linux, there is one for glibc and one for musl.
    for (const file of readdirSync(folder).filter((name) => name.includes(".napi.")).toSorted()) {
      try {
        return require(join(folder, file));
      } catch (error) {
        failure ??= error;
      }
    }
    throw failure;
  }
`;

/** Returns the packages with the native code of bundled packages for each platform, at the tested versions. */
export function nativeDependencies(bundled: readonly string[]): Record<string, string> {
  const cli = join(import.meta.dirname, "../../apps/cli");
  const used = NATIVE_PACKAGES.filter(({ name }) =>
    bundled.some((path) => path.endsWith(`/node_modules/${name}`)),
  );
  const found = used.map(({ name, through }) => {
    const manifest = readFileSync(join(findPackage(cli, [...through, name]), "package.json"), "utf8");
    return (JSON.parse(manifest) as { optionalDependencies: Record<string, string> }).optionalDependencies;
  });
  const all = found.flatMap((dependencies) => Object.entries(dependencies));
  return Object.fromEntries(all.filter(([name]) => !UNAVAILABLE.test(name)));
}
