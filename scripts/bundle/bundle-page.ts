import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { BuildOptions } from "esbuild";
import { bundle, sharedProtobuf, type Bundled, type BundleOptions } from "./bundle.ts";
import { lazyCode } from "./lazy-code.ts";
import { narrowBarrels } from "./narrow-barrels.ts";

const ENTRIES = ["index", "device", "worker"];
const INSPECTOR = "@lattice/inspector";

interface PageOptions extends Partial<BundleOptions> {
  readonly outdir: string;
}

/**
 * Safari lacks the symbols of `using`. These stand-ins are the ones that esbuild and Babel fall back on, so
 * `await using` also works in the code of a page.
 */
const SYMBOLS = ["dispose", "asyncDispose"]
  .map((name) => `Symbol.${name} ??= Symbol.for("Symbol.${name}");`)
  .join(" ");

/**
 * Bundles `@lattice/browser`, or entries on top of it. The plugins only decide which file gets which code. They change none
 * of it, so a page runs the same code as the tests in Node.
 */
export async function bundlePage(options: PageOptions): Promise<Bundled> {
  // As one more entry, the inspector's handlers would leave code in the chunks that every page loads.
  const outdir = join(options.outdir, "inspected");
  const inspected = await bundleWith({ conditions: [INSPECTOR] }, { ...options, outdir });
  // The twin serves development, so only the plain bundle is minified.
  const plain = await bundleWith({ minifySyntax: true }, options);
  return { ...plain, packages: [...plain.packages, ...inspected.packages] };
}

/** For `exports`: the twin of an entry, whose member answers the inspector. */
export function inspectedEntry(path: string): Record<string, string> {
  return { [INSPECTOR]: path.replace(/[^/]+$/, "inspected/$&") };
}

async function bundleWith(variant: BuildOptions, options: PageOptions): Promise<Bundled> {
  const { outdir, external = [] } = options;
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
      plugins: [lazyCode, narrowBarrels, sharedProtobuf],
    },
  });
  for (const file of globSync("*.js", { cwd: outdir })) dropBareImports(join(outdir, file));
  return bundled;
}

/** The package has no side effects, so a page's bundler would drop these too, but with a warning. Line numbers stay. */
function dropBareImports(path: string): void {
  writeFileSync(path, readFileSync(path, "utf8").replace(/^import "\.\/chunk-\w+\.js";$/gm, ""));
}
