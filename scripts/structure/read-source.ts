/** What the checks of the structure need to know about a source file. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseSync, Visitor } from "oxc-parser";

interface Source {
  /** Static, dynamic and type imports, and re-exports. */
  readonly imports: readonly string[];
  readonly strings: readonly string[];
}

const sourcesByText = new Map<string, Source>();

/** Several checks read the same files, and parsing takes most of their time. */
export function readSourceOnce(root: string, file: string): Source {
  const text = readFileSync(join(root, file), "utf8");
  const source = sourcesByText.get(text) ?? readSource(file, text);
  sourcesByText.set(text, source);
  return source;
}

export function readSource(file: string, text: string): Source {
  const { program, errors } = parseSync(file, text);
  if (errors[0] !== undefined) throw new Error(`${file}: ${errors[0].message}`);
  const imports: string[] = [];
  const strings: string[] = [];
  const add = (source: { type: string; value?: unknown } | null): void => {
    if (source?.type === "Literal" && typeof source.value === "string") imports.push(source.value);
  };
  new Visitor({
    ImportDeclaration: ({ source }) => add(source),
    ExportNamedDeclaration: ({ source }) => add(source),
    ExportAllDeclaration: ({ source }) => add(source),
    ImportExpression: ({ source }) => add(source),
    TSImportType: ({ source }) => add(source),
    TSExternalModuleReference: ({ expression }) => add(expression),
    CallExpression: ({ callee, arguments: [first] }) => {
      if (callee.type === "Identifier" && callee.name === "require" && first !== undefined) add(first);
    },
    Literal: ({ value }) => {
      if (typeof value === "string") strings.push(value);
    },
    TemplateElement: ({ value }) => {
      strings.push(value.cooked ?? value.raw);
    },
  }).visit(program);
  return { imports, strings };
}
