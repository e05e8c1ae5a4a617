/** Adapts packages that esbuild or Node would otherwise load in a slow or incomplete way. */
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import type { Plugin } from "esbuild";
import { root, toSlashes } from "../run.ts";

/**
 * Importing `node:http` reads all its exports, which loads the whole HTTP client of Node: about 50 ms for each
 * start. `require` does not.
 */
export const requiredHttp: Plugin = {
  name: "required-http",
  setup(bundler) {
    bundler.onResolve({ filter: /^(node:)?https?$/ }, ({ path, kind }) =>
      kind === "import-statement" ? { path, namespace: "required" } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: "required" }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
  },
};

/**
 * The command uses only the parser of yargs. Without this, its bundle would also load what yargs needs to print
 * help, which takes longer than many commands.
 */
export const parserOnly: Plugin = {
  name: "yargs-parser-only",
  setup(bundler) {
    bundler.onResolve(
      { filter: /platform-shims\/esm\.mjs$/ },
      async ({ path, kind, resolveDir, pluginData }) => {
        if (pluginData === "resolving") return undefined;
        const found = await bundler.resolve(path, { resolveDir, kind, pluginData: "resolving" });
        return { path: found.path, sideEffects: false };
      },
    );
  },
};

/**
 * A CommonJS package that is imported dynamically would get only a default export in the bundle. Node also
 * provides the named exports, so this plugin adds them.
 */
export const lazyCommonJs: Plugin = {
  name: "lazy-commonjs",
  setup(bundler) {
    bundler.onResolve({ filter: /^[^./]/ }, async ({ path, kind, resolveDir, pluginData }) => {
      if (kind !== "dynamic-import" || pluginData === "resolving") return undefined;
      const found = await bundler.resolve(path, {
        resolveDir,
        kind: "require-call",
        pluginData: "resolving",
      });
      if (!(await isCommonJs(found.path))) return undefined;
      // The bundle shows this path, so it must not be absolute.
      return { path: toSlashes(relative(root, found.path)), namespace: "lazy-commonjs" };
    });
    bundler.onLoad({ filter: /./, namespace: "lazy-commonjs" }, async ({ path }) => ({
      contents: `
        const exported = require(${JSON.stringify(`./${path}`)});
        export default exported;
        ${exportEach(await exportsOf(join(root, path)))}
      `,
      resolveDir: root,
    }));
  },
};

/** Uses numbered constants, because exports may have names such as `in` that constants cannot have. */
function exportEach(names: readonly string[]): string {
  return names
    .map((name, at) => `const exported${at} = exported.${name}; export { exported${at} as ${name} };`)
    .join("\n");
}

async function isCommonJs(path: string): Promise<boolean> {
  if (!/[/\\]node_modules[/\\].*\.c?js$/.test(path)) return false;
  return "module.exports" in ((await import(pathToFileURL(path).href)) as object);
}

/** Returns the exports whose names are identifiers. */
async function exportsOf(path: string): Promise<readonly string[]> {
  const names = Object.keys((await import(pathToFileURL(path).href)) as object);
  return names.filter((name) => /^[A-Za-z_$][\w$]*$/.test(name) && name !== "default");
}
