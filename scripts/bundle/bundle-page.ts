import { join } from "node:path";
import { bundle, sharedProtobuf, type Bundled, type BundleOptions } from "./bundle.ts";
import { slimPage } from "./slim-page.ts";

/** Bundles `@lattice/browser`. The runtime of protobuf stays a dependency, because the page's store types share it. */
export function bundlePage({
  outdir,
  withSources,
}: Pick<BundleOptions, "outdir" | "withSources">): Promise<Bundled> {
  return bundle({
    outdir,
    withSources,
    name: "@lattice/browser",
    entries: { index: join(import.meta.dirname, "../../packages/browser/src/index.ts") },
    overrides: { platform: "browser", target: "es2022", plugins: [slimPage, sharedProtobuf] },
  });
}
