import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { BuildOptions, Plugin } from "esbuild";
import { bundle, sharedProtobuf, type Bundled, type BundleOptions } from "./bundle.ts";
import { directNamespaces } from "./direct-namespaces.ts";
import { shortenedNames } from "./internal-methods.ts";
import { lazyCode } from "./lazy-code.ts";
import { narrowBarrels } from "./narrow-barrels.ts";
import { slimPage } from "./slim-page.ts";
import { slimProtobuf } from "./slim-protobuf.ts";

const ENTRIES = ["index", "device", "worker"];
const INSPECTOR = "@lattice/inspector";

interface PageOptions extends Partial<BundleOptions> {
  readonly outdir: string;
  /** For entries whose users seldom bring generated messages. By default, the runtime of protobuf stays a dependency, which those share. */
  readonly hasOwnProtobuf?: boolean;
}

/**
 * Safari lacks the symbols of `using`. These stand-ins are the ones that esbuild and Babel fall back on, so
 * `await using` also works in the code of a page.
 */
const SYMBOLS = ["dispose", "asyncDispose"]
  .map((name) => `Symbol.${name} ??= Symbol.for("Symbol.${name}");`)
  .join(" ");

/** Bundles `@lattice/browser`, or entries on top of it. */
export async function bundlePage(options: PageOptions): Promise<Bundled> {
  // As one more entry, the inspector's handlers would leave code in the chunks that every page loads.
  const outdir = join(options.outdir, "inspected");
  const inspected = await bundleWith(
    { conditions: [INSPECTOR] },
    { ...options, outdir, hasOwnProtobuf: false },
  );
  // The twin serves development, so it stays as it was written. It has all inputs of the plain bundle, and more.
  const plain = await bundleWith(
    { minifySyntax: true, mangleProps: shortenedNames(inspected.inputs) },
    options,
  );
  return { ...plain, packages: [...plain.packages, ...inspected.packages] };
}

/** For `exports`: the twin of an entry, whose member answers the inspector. */
export function inspectedEntry(path: string): Record<string, string> {
  return { [INSPECTOR]: path.replace(/[^/]+$/, "inspected/$&") };
}

async function bundleWith(variant: BuildOptions, options: PageOptions): Promise<Bundled> {
  const { outdir, external = [], hasOwnProtobuf = false } = options;
  const protobuf: Plugin = hasOwnProtobuf ? slimProtobuf : sharedProtobuf;
  const bundled = await bundle({
    name: "@lattice/browser",
    entries: Object.fromEntries(
      ENTRIES.map((name) => [name, join(import.meta.dirname, `../../packages/sdk/browser/src/${name}.ts`)]),
    ),
    ...options,
    // For these packages, the plugin decides.
    external: external.filter((name) => !name.startsWith("@protobuf-ts/")),
    overrides: {
      platform: "browser",
      target: "es2022",
      ...variant,
      banner: { js: SYMBOLS },
      plugins: [lazyCode, narrowBarrels, slimPage, directNamespaces, protobuf],
    },
  });
  for (const file of globSync("*.js", { cwd: outdir })) dropBareImports(join(outdir, file));
  return bundled;
}

/** The package has no side effects, so a page's bundler would drop these too, but with a warning. Line numbers stay. */
function dropBareImports(path: string): void {
  writeFileSync(path, readFileSync(path, "utf8").replace(/^import "\.\/chunk-\w+\.js";$/gm, ""));
}
