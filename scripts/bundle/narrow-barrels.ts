/**
 * Lets each file import from a *barrel*, a file of nothing but re-exports, only the lines that it uses.
 *
 * When esbuild splits a bundle, one import from a barrel counts as an import of all files behind it. So code that only a
 * later chunk uses would load at once. This changes no code: it only drops re-exports, and the imports of a barrel that
 * have no names, which check the version of Node.
 */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Plugin } from "esbuild";

const COMMENT = /\/\*[^]*?\*\/|^\s*\/\/.*/gm;
const LINK = /(?:import|export)\s+(?:type\s+)?(?:(\{[^}]*\}|\*(?: as \w+)?) from )?"([^"]+)";/g;

interface Link {
  readonly text: string;
  /** Such as `{ a, b as c }`, `*` or `* as name`; empty for an import without names. */
  readonly clause: string;
  readonly from: string;
}

export const narrowBarrels: Plugin = {
  name: "narrow-barrels",
  setup(bundler) {
    bundler.onResolve({ filter: /^(@lattice\/|#)/ }, async (request) => {
      const { path, importer, kind, resolveDir } = request;
      if (kind !== "import-statement" || request.pluginData === RESOLVING) return undefined;
      const names = (request.pluginData as string[] | undefined) ?? namesImported(importer, path);
      const found = await bundler.resolve(path, { importer, kind, resolveDir, pluginData: RESOLVING });
      if (names === undefined || found.external || !isBarrel(found.path)) return undefined;
      return { path: found.path, suffix: `?${names.join()}`, pluginData: names, sideEffects: false };
    });
    bundler.onLoad({ filter: /\.ts$/ }, ({ path, suffix, pluginData }) =>
      suffix === ""
        ? undefined
        : { contents: narrowed(path, pluginData as string[]).join("\n"), loader: "ts", pluginData },
    );
  },
};

const RESOLVING = "resolving";

/** Undefined if the file takes the whole module. */
function namesImported(file: string, module: string): string[] | undefined {
  const links = linksOf(file).filter(({ from }) => from === module);
  if (links.length === 0 || links.some(({ clause }) => !clause.startsWith("{"))) return undefined;
  return links.flatMap(({ clause }) => namesIn(clause).map(({ inner }) => inner)).toSorted();
}

/** Returns the re-exports of a barrel that may provide one of the names. */
function narrowed(barrel: string, names: readonly string[]): string[] {
  return linksOf(barrel).flatMap(({ text, clause, from }) => {
    const file = from.startsWith(".") ? join(dirname(barrel), from) : undefined;
    const line = file === undefined ? text : text.replace(`"${from}"`, JSON.stringify(file));
    if (clause !== "*") return namesIn(clause).some(({ outer }) => names.includes(outer)) ? [line] : [];
    if (file === undefined) return [line];
    if (isBarrel(file)) return narrowed(file, names);
    const code = codeOf(file);
    const mayExport = (name: string): boolean =>
      new RegExp(String.raw`^export (?:\*|\{[^}]*\b${name}\b|[\w* ]+ ${name}\b)`, "m").test(code);
    return names.some(mayExport) ? [line] : [];
  });
}

function isBarrel(file: string): boolean {
  return file.endsWith(".ts") && codeOf(file).replace(LINK, "").trim() === "";
}

/** Leaves out those of types. */
function linksOf(file: string): Link[] {
  return [...codeOf(file).matchAll(LINK)]
    .filter(([text]) => !/^\w+\s+type\b/.test(text))
    .map(([text, clause = "", from]) => ({ text, clause, from: from! }));
}

function namesIn(clause: string): { inner: string; outer: string }[] {
  return clause
    .split(/[{},]/)
    .map((each) => each.trim().split(" as "))
    .filter(([inner]) => inner !== "" && !inner!.startsWith("type "))
    .map(([inner, outer = inner]) => ({ inner: inner!, outer: outer! }));
}

function codeOf(file: string): string {
  return readFileSync(file, "utf8").replace(COMMENT, "");
}
