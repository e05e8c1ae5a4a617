/** Reads contexts.md, which has the code that the examples leave out. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { root } from "../../run.ts";
import { examplesInDocument, type Example } from "./find-examples.ts";

export const CONTEXTS = "scripts/package/examples/contexts.md";
/** A context with this line is a frame: it goes around an example, which replaces the line. */
export const SLOT = /^ *\/\/ EXAMPLES THAT MATCH (.+)\n/m;

export interface Context extends Example {
  /** The globs of the documents and source files that it is for. */
  readonly globs: readonly string[];
}

export function readContexts(): Context[] {
  const lines = readFileSync(join(root, CONTEXTS), "utf8").split("\n");
  return examplesInDocument(CONTEXTS).map((block) => {
    const heading = lines.slice(0, block.line).findLast((line) => line.startsWith("## "))!;
    return { ...block, globs: heading.match(/(?<=`)[^` ,]+(?=`)/g) ?? [] };
  });
}

export function isFrame({ code }: Context): boolean {
  return SLOT.test(code);
}

/** Whether the context is for the example's source and, if it is a frame, for the example itself. */
export function appliesTo(context: Context, { source, code }: Example): boolean {
  const [, pattern = ""] = SLOT.exec(context.code) ?? [];
  return context.globs.some((glob) => posix.matchesGlob(source, glob)) && new RegExp(pattern).test(code);
}
