/** What a page loads, without a browser. */
import { join } from "node:path";
import { build } from "esbuild";
import { expect, it } from "vitest";
import { pageSize } from "../bench/page-size.ts";

const ROOT = join(import.meta.dirname, "..");
const CORE = [
  "model",
  "storage",
  "store",
  "systemstore",
  "kvstore",
  "logstore",
  "kernel",
  "sync",
  "net",
  "node",
];

it("bundles all exports of the core for browsers, without any module of Node", async () => {
  const { metafile } = await build({
    stdin: {
      contents: [...CORE, "browser"]
        .map(
          (name) =>
            `export * as ${name} from "./packages/${name}/src/${name === "net" ? "browser" : "index"}.ts";`,
        )
        .join("\n"),
      resolveDir: ROOT,
    },
    absWorkingDir: ROOT,
    bundle: true,
    platform: "browser",
    format: "esm",
    conditions: ["@lattice/source"],
    external: ["node:*"],
    write: false,
    metafile: true,
  });
  const fromNode = Object.entries(metafile.inputs).flatMap(([file, { imports }]) =>
    imports.filter(({ path }) => path.startsWith("node:")).map(({ path }) => `${file} imports ${path}`),
  );
  expect(fromNode).toEqual([]);
});

it("keeps a page that joins, opens and syncs a map over WebSocket within 200 kB, gzipped", async () => {
  const { atOnce } = await pageSize(join(ROOT, "packages/browser/test/page.program.ts"));
  expect(atOnce).toBeGreaterThan(100_000);
  expect(atOnce).toBeLessThanOrEqual(200_000);
});
