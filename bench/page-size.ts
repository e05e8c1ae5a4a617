import { gzipSync } from "node:zlib";
import { build } from "esbuild";

/**
 * Bundles a page as its author would. Returns the gzipped bytes of all files that it loads at once, and of those that it
 * loads on demand.
 */
export async function pageSize(entry: string): Promise<{ atOnce: number; onDemand: number }> {
  const { metafile, outputFiles } = await build({
    entryPoints: { page: entry },
    bundle: true,
    minify: true,
    splitting: true,
    format: "esm",
    outdir: "page",
    write: false,
    metafile: true,
  });
  const needed = new Set(["page/page.js"]);
  for (const file of needed)
    for (const { path, kind } of metafile.outputs[file]!.imports)
      if (kind === "import-statement") needed.add(path);
  const size = { atOnce: 0, onDemand: 0 };
  for (const { path, contents } of outputFiles) {
    const isNeeded = needed.has(`page/${path.split(/[/\\]/).at(-1)!}`);
    size[isNeeded ? "atOnce" : "onDemand"] += gzipSync(contents).length;
  }
  return size;
}
