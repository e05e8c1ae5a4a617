import { parseSync, type BindingPattern, type BindingRestElement, type Program } from "oxc-parser";

export interface Name {
  readonly name: string;
  readonly isType: boolean;
}

/** Returns what a module declares or imports. The extension of `file` selects the language. */
export function topLevelNames(file: string, code: string): Name[] {
  return parseSync(file, code, { sourceType: "module" }).program.body.flatMap(namesOf);
}

function namesOf(statement: Program["body"][number]): Name[] {
  if (statement.type === "ExportNamedDeclaration")
    return statement.declaration === null ? [] : namesOf(statement.declaration);
  if (statement.type === "ImportDeclaration")
    return statement.specifiers.map((each) => ({
      name: each.local.name,
      isType: statement.importKind === "type" || ("importKind" in each && each.importKind === "type"),
    }));
  if (statement.type === "VariableDeclaration")
    return statement.declarations.flatMap(({ id }) => boundBy(id)).map((name) => ({ name, isType: false }));
  if (!("id" in statement) || statement.id?.type !== "Identifier") return [];
  const isType = statement.type === "TSTypeAliasDeclaration" || statement.type === "TSInterfaceDeclaration";
  return [{ name: statement.id.name, isType }];
}

function boundBy(pattern: BindingPattern | BindingRestElement): string[] {
  switch (pattern.type) {
    case "Identifier":
      return [pattern.name];
    case "AssignmentPattern":
      return boundBy(pattern.left);
    case "RestElement":
      return boundBy(pattern.argument);
    case "ArrayPattern":
      return pattern.elements.flatMap((each) => (each === null ? [] : boundBy(each)));
    case "ObjectPattern":
      return pattern.properties.flatMap((each) => boundBy(each.type === "Property" ? each.value : each));
  }
}
