/**
 * Copies the type declarations of a package, with those of our other packages that they use, so that they need no
 * other package of ours.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { root, toSlashes } from "../run.ts";
import { packageFolder } from "../workspace.ts";
import { interchangeable } from "./interchangeable.ts";

/** A comment of protobuf-ts that only repeats the declaration. They are half of the generated types. */
const BARE_NOTE = /^ *\/\*\*\n *\* @generated [^\n]*\n *\*\/\n/gm;
/** The same note at the end of a comment that says more. */
const TRAILING_NOTE = /^ *\*\n *\* @generated [^\n]*\n/gm;
/** One level of tsc's indentation. A tab takes a quarter of its bytes. */
const INDENT = /(?<=^(?: {4})*) {4}/gm;
/** The imports of an example in a comment must stay as users write them. */
const SPECIFIER = /((?:from|import) "|import\(")([^"]+)(")(?<!^ *\* .*)/gm;
const NAMES = /^(?:import|export)(?: type)? \{([^}]*)\} from "([^"]+)"|import\("([^"]+)"\)\.(\w+)/gm;
const ALL_OF = /^export \* from "([^"]+)"/gm;
/** All messages of a .proto file, or its services or clients. These are copied only if they are used, because they are large. */
const GENERATED =
  /^export (?:\* as (\w+)|\{([^}]*)\}(?= from "\.\/gen\/lattice\/daemon\/| from "[^"]+\.client\.ts")) from "([^"]+)";\n/gm;

export interface CopyOptions {
  /** Absolute paths of files such as `dist/index.d.ts` of a package. */
  readonly entries: readonly string[];
  readonly into: string;
  /** Packages that stay dependencies. */
  readonly external: readonly string[];
}

/** Returns the path below `into` of each entry. */
export function copyDeclarations({ entries, into, external }: CopyOptions): ReadonlyMap<string, string> {
  const declarationOf = (name: string, from: string): string | undefined =>
    external.includes(name) ? undefined : findDeclaration(name, from);
  const texts = new Map<string, string>();
  const usedLines = new Set<string>();
  const visit = (file: string): void => {
    if (texts.has(file)) return;
    const text = readFileSync(file, "utf8");
    texts.set(file, text);
    const needed = entries.includes(file) ? text : text.replaceAll(GENERATED, "");
    for (const [, , name] of needed.matchAll(SPECIFIER)) {
      const found = declarationOf(name!, file);
      if (found !== undefined) visit(found);
    }
    for (const [, names, from, called, member] of needed.matchAll(NAMES)) {
      const found = declarationOf((from ?? called)!, file);
      const used = names?.split(",").map(
        (each) =>
          each
            .trim()
            .replace(/^type /, "")
            .split(" as ")[0]!,
      ) ?? [member!];
      if (found !== undefined) use(found, used);
    }
  };
  const use = (file: string, names: readonly string[]): void => {
    visit(file);
    for (const [, target] of texts.get(file)!.matchAll(ALL_OF)) {
      const found = declarationOf(target!, file);
      if (found !== undefined) use(found, names);
    }
    for (const [line, namespace, clients, target] of texts.get(file)!.matchAll(GENERATED)) {
      if (!(namespace ?? clients)!.match(/\w+/g)!.some((name) => names.includes(name))) continue;
      usedLines.add(file + line);
      visit(declarationOf(target!, file)!);
    }
  };
  for (const entry of entries) visit(entry);

  const placeOf = (file: string): string =>
    toSlashes(relative(dirname(packageOf(file)), file)).replace("/dist/", "/");
  for (const [file, text] of texts) {
    const target = join(into, placeOf(file));
    const own = text
      .replaceAll(GENERATED, (line) => (entries.includes(file) || usedLines.has(file + line) ? line : ""))
      .replaceAll(SPECIFIER, (line, before: string, name: string, after: string) => {
        const found = declarationOf(name, file);
        if (found === undefined) return line;
        const path = toSlashes(relative(dirname(target), join(into, placeOf(found)))).replace(
          /\.d\.ts$/,
          ".js",
        );
        return `${before}${path.startsWith(".") ? path : `./${path}`}${after}`;
      });
    mkdirSync(dirname(target), { recursive: true });
    const withoutNotes = own.replaceAll(BARE_NOTE, "").replaceAll(TRAILING_NOTE, "");
    const portable = forOlderTypeScript(interchangeable(withoutNotes, placeOf(file)));
    writeFileSync(target, portable.replaceAll(INDENT, "\t"));
  }
  return new Map(entries.map((entry) => [entry, placeOf(entry)]));
}

/** Returns undefined for a package of others. */
function findDeclaration(name: string, from: string): string | undefined {
  if (name.startsWith(".")) return join(dirname(from), name.replace(/\.[jt]sx?$/, ".d.ts"));
  if (name.startsWith("#")) {
    const own = packageOf(from);
    const { imports } = JSON.parse(readFileSync(join(own, "package.json"), "utf8")) as {
      imports: Record<string, { types: string }>;
    };
    return join(own, imports[name]!.types);
  }
  const [, folder, entry] = /^@lattice\/([^/]+)(?:\/(.+))?$/.exec(name) ?? [];
  if (folder === undefined) return undefined;
  const { exports } = JSON.parse(readFileSync(join(root, packageFolder(folder), "package.json"), "utf8")) as {
    exports: Record<string, { types: string }>;
  };
  return join(root, packageFolder(folder), exports[entry === undefined ? "." : `./${entry}`]!.types);
}

function packageOf(declaration: string): string {
  return declaration.slice(0, toSlashes(declaration).lastIndexOf("/dist/"));
}

/** Before 5.7, `Uint8Array` had no type argument. Since then, `slice` returns the kind that the web's functions require. */
function forOlderTypeScript(text: string): string {
  return text
    .replaceAll("Uint8Array<ArrayBuffer>", 'ReturnType<Uint8Array["slice"]>')
    .replaceAll(/\b(Uint8Array|Buffer)<(?:ArrayBuffer|ArrayBufferLike)>/g, "$1")
    .replace(/\n\/\/# sourceMappingURL=.*\n?$/, "\n");
}
