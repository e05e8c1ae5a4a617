import { CONTEXTS } from "./contexts.ts";
import type { ExampleModule } from "./example-modules.ts";

/** An error of tsc, with the indented lines that explain it. */
const ERROR = /^(?:(.+?)\((\d+),\d+\): )?error (TS\d+).*(?:\n .*)*/gm;
/** Parameters and caught errors without a type. JavaScript has no syntax for one. */
const UNTYPED: readonly string[] = ["TS7006", "TS7031", "TS18046"];
const UNKNOWN_NAME = "TS2304";
/** A path whose innermost package is not one of Lattice. */
const IN_OTHER_PACKAGE = /node_modules\/(?!@lattice\/)(?!.*node_modules\/)/;

/** Returns the errors of tsc in the examples and in Lattice's packages. Those of an example name its line in the document or comment. */
export function exampleErrors(output: string, modules: readonly ExampleModule[]): string[] {
  return [...output.matchAll(ERROR)].flatMap(([text, file = "", line, code]) => {
    if (IN_OTHER_PACKAGE.test(file)) return [];
    if (/\.jsx?$/.test(file) && UNTYPED.includes(code!)) return [];
    const found = modules.find(({ path }) => path === file);
    if (found === undefined) return text;
    const { example, addedLines } = found;
    const place = `${example.source}:${example.line + Number(line) - 1 - addedLines}`;
    const hint = code === UNKNOWN_NAME ? ` Import it, or declare it in ${CONTEXTS}.` : "";
    return `${place}: ${text.slice(text.indexOf("error TS"))}${hint}`;
  });
}
