/** Turns each example into a module, which imports what it uses from its context and from the examples above it. */
import { posix } from "node:path";
import { appliesTo, isFrame, SLOT, type Context } from "./contexts.ts";
import type { Example } from "./find-examples.ts";
import { topLevelNames, type Name } from "./top-level-names.ts";

export interface ExampleModule {
  /** In the folder of its source. */
  readonly path: string;
  readonly text: string;
  readonly example: Example;
  /** The number of lines in `text` before the example's code. */
  readonly addedLines: number;
}

/** The names that the next example can use, each with the module that has it. */
type Scope = Map<string, Name & { readonly path: string }>;

/** A module exports its names under this prefix, so that they never collide with the example's own exports. */
const PREFIX = "shared$";

export function exampleModules(examples: readonly Example[], contexts: readonly Context[]): ExampleModule[] {
  const unused = contexts.find((context) => !examples.some((example) => appliesTo(context, example)));
  if (unused !== undefined) throw new Error(`${unused.source}:${unused.line}: no example needs this block`);
  const bySource = Map.groupBy(examples, ({ source }) => source);
  return [...bySource.values()].flatMap((some) => modulesOfSource(some, contexts));
}

/** Returns the folder for the examples of a document or source file. */
export function folderOf(source: string): string {
  return source.replace(/\.\w+$/, "");
}

function modulesOfSource(examples: readonly Example[], contexts: readonly Context[]): ExampleModule[] {
  const first = examples[0]!;
  const folder = folderOf(first.source);
  const preludes = contexts.filter((context) => !isFrame(context) && appliesTo(context, first));
  const scope: Scope = new Map();
  const modules = preludes.map((prelude) => {
    const path = posix.join(folder, prelude.fileName ?? `context-${prelude.line}.${prelude.extension}`);
    return moduleOf(prelude, { path, scope });
  });
  for (const example of examples) {
    const frame = contexts.find((context) => isFrame(context) && appliesTo(context, example));
    const path = posix.join(folder, example.fileName ?? `line-${example.line}.${example.extension}`);
    // An editor shows each comment alone, so the next one cannot build on it.
    const isShared = first.source.endsWith(".md") && frame === undefined;
    modules.push(moduleOf(example, { path, frame, scope: isShared ? scope : new Map(scope) }));
  }
  return modules;
}

interface ModuleOptions {
  readonly path: string;
  readonly frame?: Context | undefined;
  /** Gets the names of the module. */
  readonly scope: Scope;
}

function moduleOf(example: Example, { path, frame, scope }: ModuleOptions): ExampleModule {
  // The middle part is the pattern that the slot captures.
  const [before = "", , after = ""] = frame?.code.split(SLOT) ?? [];
  const code = before + example.code + after;
  const own = topLevelNames(path, code);
  // A whole file must have its own imports.
  const words = new Set(example.fileName === undefined ? code.match(/[\w$]+/g) : []);
  for (const { name } of own) words.delete(name);
  const imports = [...words]
    .flatMap((word) => scope.get(word) ?? [])
    .map(({ name, isType, path: from }) => {
      const specifier = `./${posix.relative(posix.dirname(path), from)}`;
      return `import { ${isType ? "type " : ""}${PREFIX}${name} as ${name} } from "${specifier}";`;
    });
  const exported = own.map(({ name, isType }) => `${isType ? "type " : ""}${name} as ${PREFIX}${name}`);
  for (const each of own) scope.set(each.name, { ...each, path });
  return {
    path,
    text: `${imports.join(" ")}\n${code}\nexport { ${exported.join(", ")} };\n`,
    example,
    addedLines: before.split("\n").length,
  };
}
