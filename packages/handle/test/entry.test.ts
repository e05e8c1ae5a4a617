import { join } from "node:path";
import { build } from "esbuild";
import { expect, it } from "vitest";

it("keeps the node, the kernel and store types out of the caller's side", async () => {
  const { metafile } = await build({
    entryPoints: [join(import.meta.dirname, "../src/index.ts")],
    conditions: ["@lattice/source"],
    bundle: true,
    format: "esm",
    metafile: true,
    write: false,
  });
  const inputs = Object.values(metafile.outputs).flatMap((output) => Object.keys(output.inputs));
  const packages = new Set(
    inputs.flatMap(
      (path) => /(?:^|packages\/|\.\.\/)(?:(?:sdk|wire|types)\/)?([\w-]+)\/src\//.exec(path)?.[1] ?? [],
    ),
  );
  expect([...packages].filter((name) => !["handle", "model", "rpc", "store"].includes(name))).toEqual([]);
  expect(packages).toContain("rpc");
});
