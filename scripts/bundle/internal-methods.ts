/**
 * Finds the methods whose names the bundle for pages may shorten, so that a long, clear name costs a visitor nothing.
 * An app's own minifier cannot do that, because it does not know which names are internal.
 *
 * A page's code meets the INTERNAL packages only through interfaces that other packages declare. So a name is safe to
 * shorten if all of these hold:
 *  1. The internal packages declare it only as a method or an accessor of a class. Data keeps its names, because it may
 *     be saved or sent. So do exports, which `await import` reads as properties.
 *  2. They never write it as a string, so no call looks it up by its text.
 *  3. No other code contains it, neither in the bundle nor among the interfaces for users.
 *  4. No object of JavaScript itself has it.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseSync, Visitor, type PropertyKey } from "oxc-parser";
import { root } from "../run.ts";

/** These packages compile without the types of a browser, so they call none of its methods. */
const INTERNAL = /^packages\/(api|files|kernel|keyring|node|sync|systemstore)\/src\//;

/** Interfaces for users may be in files without code, and the runtime of protobuf stays outside the bundle. */
const BESIDE_THE_BUNDLE = [
  "packages/{handle,model,proto,storage,store}/src/**/*.ts",
  "packages/sdk/{app,browser}/src/**/*.ts",
  "packages/proto/node_modules/@protobuf-ts/*/build/es2015/*.js",
];

const COMMENT_LINE = /^\s*(?:\/\/|\/\*\*|\* ).*/gm;

interface SourceFile {
  /** Relative to the repository, with slashes. */
  readonly path: string;
  readonly text: string;
}

/** Returns esbuild's `mangleProps` for a bundle with these inputs. */
export function shortenedNames(inputs: readonly string[]): RegExp {
  const beside = globSync(BESIDE_THE_BUNDLE, { cwd: root }).map((path) => path.replaceAll("\\", "/"));
  const files = [...new Set([...inputs, ...beside])].map((path) => ({
    path,
    text: readFileSync(join(root, path), "utf8"),
  }));
  return new RegExp(`^(?:${internalMethods(files).join("|")})$`);
}

export function internalMethods(files: readonly SourceFile[]): string[] {
  const methods = new Set<string>();
  const reserved = builtInNames();
  for (const file of files) {
    if (INTERNAL.test(file.path)) sortNames(file, { methods, reserved });
    else for (const [word] of file.text.replace(COMMENT_LINE, "").matchAll(/\w+/g)) reserved.add(word);
  }
  return [...methods.difference(reserved)].sort();
}

/** Adds each name that an internal file declares or spells to one of the two sets. */
function sortNames(
  { path, text }: SourceFile,
  { methods, reserved }: { methods: Set<string>; reserved: Set<string> },
): void {
  const addTo = (names: Set<string>, key: PropertyKey): void => {
    if (key.type === "Identifier") names.add(key.name);
  };
  const { program, module } = parseSync(path, text);
  for (const { exportName } of module.staticExports.flatMap(({ entries }) => entries))
    if (exportName.name !== null) reserved.add(exportName.name);
  new Visitor({
    MethodDefinition: ({ key }) => addTo(methods, key),
    PropertyDefinition: ({ key }) => addTo(reserved, key),
    ObjectExpression({ properties }) {
      for (const property of properties) if (property.type === "Property") addTo(reserved, property.key);
    },
    // The field of an interface may be that of parsed JSON, which no object literal shows.
    TSPropertySignature: ({ key }) => addTo(reserved, key),
    Literal({ value }) {
      if (typeof value === "string") reserved.add(value);
    },
  }).visit(program);
}

/** The members of all global classes and objects, with those that they inherit. */
function builtInNames(): Set<string> {
  const names = new Set<string>();
  const addMembers = (value: unknown): void => {
    for (let owner = value; owner === Object(owner); owner = Object.getPrototypeOf(owner))
      for (const name of Object.getOwnPropertyNames(owner)) names.add(name);
  };
  for (const name of Object.getOwnPropertyNames(globalThis).filter((each) => /^[A-Z]/.test(each))) {
    const global = Reflect.get(globalThis, name) as { prototype?: unknown } | undefined;
    addMembers(global);
    addMembers(global?.prototype);
  }
  return names;
}
