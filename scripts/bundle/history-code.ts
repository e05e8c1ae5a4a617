/**
 * Lets a page load the code for checkpoints, for the past and for changing members as one file.
 *
 * Each file that loads on demand cuts the code that loads at once into more chunks, which compress worse. These share most of it.
 */
import { join } from "node:path";
import type { Plugin } from "esbuild";

const PARTS = [
  "node/src/features/pruning/pruning.ts",
  "node/src/features/members/role-changes.ts",
  "handle/src/host/past-calls.ts",
  "handle/src/host/member-calls.ts",
].map((file) => join(import.meta.dirname, "../../packages", file));

export const historyCode: Plugin = {
  name: "history-code",
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\// }, ({ kind, resolveDir, path }) =>
      kind === "dynamic-import" && PARTS.includes(join(resolveDir, path))
        ? { path: "history-code", namespace: "history-code" }
        : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: "history-code" }, () => ({
      contents: PARTS.map((file) => `export * from ${JSON.stringify(file)};`).join("\n"),
      resolveDir: import.meta.dirname,
    }));
  },
};
