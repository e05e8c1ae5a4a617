/** Lets Stryker put all mutants into a copy of the sources, each behind a switch. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { importLibrary, installLibraries } from "../../bench/peers/libraries.ts";
import { createRequire } from "node:module";

export interface Mutant {
  /** The name of its switch. */
  readonly id: string;
  /** Stays the same as long as its file does. */
  readonly hash: string;
  readonly file: string;
  readonly line: number;
  readonly original: string;
  readonly replacement: string;
}

export interface Instrumented {
  /** The new text of each file that has mutants. */
  readonly sources: Record<string, string>;
  readonly mutants: Mutant[];
}

interface File {
  readonly name: string;
  readonly content: string;
}

/** Both start at 0. */
interface Position {
  readonly line: number;
  readonly column: number;
}

interface StrykerMutant {
  readonly id: string;
  readonly fileName: string;
  readonly mutatorName: string;
  readonly replacement: string;
  readonly location: { readonly start: Position; readonly end: Position };
}

interface Stryker {
  readonly Instrumenter: new (logger: object) => {
    instrument(files: File[], options: object): Promise<{ files: File[]; mutants: StrykerMutant[] }>;
  };
}

const SILENT = { debug() {}, info() {}, warn() {}, isDebugEnabled: () => false };

export async function instrument(paths: readonly string[]): Promise<Instrumented> {
  installLibraries(import.meta.dirname);
  const entry = createRequire(import.meta.url).resolve("@stryker-mutator/instrumenter");
  const { Instrumenter } = await importLibrary<Stryker>(entry);
  const texts = new Map(paths.map((path) => [path, readFileSync(path, "utf8")]));
  const { files, mutants } = await new Instrumenter(SILENT).instrument(
    Array.from(texts, ([name, content]) => ({ name, content, mutate: true })),
    { plugins: null, excludedMutations: [], ignorers: [] },
  );
  const changed = files.filter(({ name }) => mutants.some(({ fileName }) => fileName === name));
  return {
    sources: Object.fromEntries(changed.map(({ name, content }) => [name, content])),
    mutants: mutants.flatMap(({ id, fileName: file, mutatorName, replacement, location }) => {
      const text = texts.get(file)!;
      const start = offsetOf(text, location.start);
      const end = offsetOf(text, location.end);
      const original = text.slice(start, end);
      if (mutatorName === "StringLiteral" && isWording(original)) return [];
      const hash = createHash("sha256").update([start, end, replacement, text].join()).digest("base64");
      return { id, hash, file, line: location.start.line + 1, original, replacement };
    }),
  };
}

function offsetOf(text: string, { line, column }: Position): number {
  return text.split("\n", line).reduce((offset, each) => offset + each.length + 1, column);
}

/** Only messages have a word and a space in a row. Codes, keys and the labels of the protocol have no spaces. */
function isWording(literal: string): boolean {
  return /[a-z]{2} | [a-z]{2}/i.test(literal.replaceAll(/\$\{[^}]*\}/g, "_"));
}
