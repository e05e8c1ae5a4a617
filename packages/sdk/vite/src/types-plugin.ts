/** Puts an app's own store types into the worker of `@lattice/app`. */
import { existsSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import { LatticeError } from "@lattice/model";
import type { Plugin } from "vite";

const EMPTY_MODULE = "@lattice/app/own-types";
/** With this export, a store of one person accepts the new results after each edit, instead of pausing. */
const DEVELOPMENT_MARK = '\nexport const __latticeDevelopment = Symbol.for("lattice.development");\n';

export function typesPlugin(file: string): Plugin {
  /** The id of the file in the development server; undefined in a build or a test. */
  let servedId: string | undefined;
  return {
    name: "lattice:types",
    config({ root = "." }, { command, mode }) {
      const path = resolve(root, file);
      if (!existsSync(path))
        throw new LatticeError(
          "not-found",
          `lattice(): ${path} does not exist: set types to the file that exports the app's store types`,
        );
      if (command === "serve" && mode !== "test") servedId = realpathSync(path).replaceAll("\\", "/");
      // Vite would otherwise cache the app's file with its dependencies, and miss each edit.
      return { resolve: { alias: { [EMPTY_MODULE]: path } }, optimizeDeps: { exclude: [EMPTY_MODULE] } };
    },
    transform: (code, id) =>
      id.split("?")[0] === servedId ? { code: code + DEVELOPMENT_MARK, map: null } : undefined,
  };
}
