import { join } from "node:path";
import { build } from "vite";

let building: Promise<string> | undefined;

/** Builds the template once, with the packages of this repository. Resolves with the folder of the site. */
export function builtStarter(): Promise<string> {
  const [root, outDir] = ["../template", "../dist/starter"].map((path) =>
    join(import.meta.dirname, path),
  ) as [string, string];
  const run = async (): Promise<string> => {
    // Vitest has set it to "test", which gives React's build for development.
    const before = process.env["NODE_ENV"];
    process.env["NODE_ENV"] = "production";
    await build({
      root,
      configLoader: "native",
      logLevel: "error",
      build: { outDir, emptyOutDir: true },
    }).finally(() => (process.env["NODE_ENV"] = before));
    return outDir;
  };
  return (building ??= run());
}
