/** `FOLDER NAME …`: packs this checkout. Wine shows pnpm's links as folders, and only the native `realpath` sees through them. */
import fs from "node:fs";
import { registerHooks, syncBuiltinESMExports } from "node:module";
import * as esbuild from "esbuild";

const followLinks: esbuild.Plugin = {
  name: "follow-links",
  setup(bundler) {
    bundler.onResolve({ filter: /^[@a-z][^:]*$/ }, async ({ path, kind, resolveDir, namespace }) => {
      if (namespace === "link") return undefined;
      const found = await bundler.resolve(path, {
        kind,
        resolveDir,
        namespace: "link",
        pluginData: "resolving",
      });
      const isFile = found.namespace === "file" && !found.external;
      return isFile ? { path: fs.realpathSync(found.path), sideEffects: found.sideEffects } : undefined;
    });
  },
};

/** bundle.ts gets this in place of esbuild's. */
export const build = (options: esbuild.BuildOptions): Promise<esbuild.BuildResult> =>
  esbuild.build({ ...options, plugins: [...(options.plugins ?? []), followLinks] });

registerHooks({
  resolve: (name, context, next) => next(name === "esbuild" ? import.meta.url : name, context),
});
Object.assign(fs, { realpathSync: fs.realpathSync.native });
syncBuiltinESMExports();

const [into, ...names] = process.argv.slice(2);
// That file imports this one, so an `await` here would never end.
void import("../../../scripts/package/packages.ts").then(async ({ packOne }) => {
  for (const name of names) await packOne(name, into!);
});
