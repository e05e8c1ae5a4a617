import { join } from "node:path";
import { build } from "vite";

/** Builds the template into a folder, with the packages of this repository. `root` may be a copy below this package. */
export async function buildTemplate(
  outDir: string,
  { root = join(import.meta.dirname, "../template") } = {},
): Promise<void> {
  // Vitest has set it to "test", which gives React's build for development.
  const before = process.env["NODE_ENV"];
  process.env["NODE_ENV"] = "production";
  try {
    await build({
      root,
      configLoader: "native",
      logLevel: "error",
      build: { outDir, emptyOutDir: true, reportCompressedSize: false },
    });
  } finally {
    process.env["NODE_ENV"] = before;
  }
}
