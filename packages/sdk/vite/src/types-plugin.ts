/** Puts an app's own store types into the worker of `@lattice/app`. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { LatticeError } from "@lattice/model";
import type { Plugin } from "vite";

const EMPTY_MODULE = "@lattice/app/own-types";

export function typesPlugin(file: string): Plugin {
  return {
    name: "lattice:types",
    config({ root = "." }) {
      const path = resolve(root, file);
      if (!existsSync(path))
        throw new LatticeError(
          "not-found",
          `lattice(): ${path} does not exist: set types to the file that exports the app's store types`,
        );
      // Vite would otherwise cache the app's file with its dependencies, and miss each edit.
      return { resolve: { alias: { [EMPTY_MODULE]: path } }, optimizeDeps: { exclude: [EMPTY_MODULE] } };
    },
  };
}
