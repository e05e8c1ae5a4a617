import { readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload, type SourceMapping } from "node:module";
import { transform } from "esbuild";
import { expect, it } from "vitest";
import { lineMappings } from "../../scripts/package/line-mappings.ts";

it.each([false, true])("a reduced source map gives the same lines (minified: %s)", async (minify) => {
  const source = readFileSync(import.meta.filename, "utf8");
  const { code, map } = await transform(source, { loader: "ts", sourcemap: true, minify, lineLimit: 200 });
  const full = JSON.parse(map) as SourceMapPayload;
  const linesOf = (mappings: string): number[] => {
    const reader = new SourceMap({ ...full, mappings });
    return code
      .split("\n")
      .flatMap((text, line) =>
        Array.from(text, (_, at) => (reader.findEntry(line, at) as SourceMapping).originalLine),
      );
  };
  const reduced = lineMappings(full.mappings);
  expect(linesOf(reduced)).toEqual(linesOf(full.mappings));
  expect(reduced.length).toBeLessThan(full.mappings.length / 3);
});
