/** `@lattice/app` has three bundles: one with a worker for pages, one for React Native, and one without native code for everything else. */
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { bundle, FOR_BROWSERS, type Bundled, type BundleOptions } from "../bundle/bundle.ts";
import { bundlePage, inspectedEntry } from "../bundle/bundle-page.ts";
import { bundlePortable } from "../bundle/bundle-portable.ts";
import { root } from "../run.ts";

/** By the conditions of `exports`. Metro can have both, so their order counts. */
export const APP_ENTRIES: Readonly<Record<string, object>> = {
  ".": {
    "react-native": "./dist/native/index.js",
    ...inspectedEntry("./dist/page/index.js"),
    browser: "./dist/page/index.js",
  },
  "./store": { ...inspectedEntry("./dist/page/store.js"), browser: "./dist/page/store.js" },
};

const SOURCES = join(root, "packages/sdk/app/src");

/** Members in memory use no libp2p, and other members get their node from `@lattice/runtime`. */
const withoutNetwork: Plugin = {
  name: "without-network",
  setup(bundler) {
    bundler.onResolve({ filter: /^#device$/ }, () => ({ path: join(SOURCES, "devices/node.ts") }));
    // The device of Node takes only the links from there, for tests in a simulated page.
    bundler.onResolve({ filter: /^@lattice\/browser\/device$/ }, () => ({
      path: join(root, "packages/sdk/browser/src/invite-link.ts"),
    }));
    bundler.onResolve({ filter: /^@lattice\/net$/ }, () => ({
      path: join(root, "packages/net/src/portable.ts"),
      sideEffects: false,
    }));
  },
};

export async function bundleApp(options: BundleOptions): Promise<Bundled> {
  // The bundler of an app must be able to replace that module.
  const external = [...(options.external ?? []), "@lattice/app/own-types"];
  const page = await bundleAppForPages({ ...options, external, outdir: join(options.outdir, "page") });
  const entries = { index: join(SOURCES, "index.ts") };
  const native = await bundlePortable({
    ...options,
    entries,
    outdir: join(options.outdir, "native"),
    withSources: false,
  });
  // Members in memory need no disk, like those in pages.
  const overrides = {
    ...FOR_BROWSERS,
    conditions: ["browser"],
    plugins: [withoutNetwork, ...FOR_BROWSERS.plugins!],
  };
  const rest = await bundle({ ...options, overrides });
  return { ...rest, packages: [...page.packages, ...native.packages, ...rest.packages] };
}

function bundleAppForPages(options: Omit<BundleOptions, "entries">): Promise<Bundled> {
  const entries = {
    index: join(SOURCES, "index.ts"),
    store: join(SOURCES, "store.ts"),
    "page-worker": join(SOURCES, "devices/page-worker.ts"),
  };
  return bundlePage({ ...options, entries });
}

// The benchmark of apps runs this file with a folder, to measure what is published.
if (import.meta.main) await bundleAppForPages({ name: "@lattice/app", outdir: process.argv[2]! });
