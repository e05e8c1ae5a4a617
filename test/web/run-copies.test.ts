import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { buildSync } from "esbuild";
import { afterEach, expect, it, vi } from "vitest";
import type * as source from "../../packages/sdk/browser/src/storage/runs/run-copies.ts";

/** A minifier drops the variables that keep an object alive in the source. */
async function minified(): Promise<typeof source> {
  const entry = join(import.meta.dirname, "../../packages/sdk/browser/src/storage/runs/run-copies.ts");
  const { outputFiles } = buildSync({
    entryPoints: [entry],
    bundle: true,
    minify: true,
    format: "esm",
    conditions: ["@lattice/source"],
    write: false,
  });
  const url = `data:text/javascript,${encodeURIComponent(outputFiles[0]!.text)}`;
  return (await import(url)) as typeof source;
}

afterEach(() => vi.unstubAllGlobals());

it("holds a file until its access is granted, because Chromium drops the request of a collected one", async () => {
  const { RunCopies } = await minified();
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const written: number[] = [];
  const grant = async (file: WeakRef<object>) => {
    await setImmediate();
    collect();
    if (file.deref() === undefined) throw new Error("the request was dropped");
    return { write: (bytes: Uint8Array) => written.push(...bytes) };
  };
  const directory = {
    getDirectoryHandle: async () => directory,
    keys: () => [],
    getFileHandle: async () => ({
      createSyncAccessHandle() {
        return grant(new WeakRef(this));
      },
    }),
  };
  vi.stubGlobal("navigator", { storage: { getDirectory: async () => directory } });
  await new RunCopies("club", []).write([1, 0], Uint8Array.of(7));
  expect(written).toEqual([7]);
});
