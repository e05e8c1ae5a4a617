/**
 * Finds code that reaches past `store.history` into the log of a store.
 *
 * `Store.replica` and `Store.log` are public, because they were released. Code that uses them assumes that the log is whole
 * and can be read, so only the kernel may. The search goes by names. It takes every member `log` for a store's, unless its
 * owner is known to be something else.
 */
import { parseSync, Visitor, type Node } from "oxc-parser";

/** `wseq` is the kernel's name for a position in the log. */
const INNER_NAME = /^([Rr]eplica|logRows|WitnessLog|OfferedLog|Witnessed)$|[Ww]seq/;
/** The `log` of a rebuild is a report, and that of `storePaths` a path. The others take messages or numbers. */
const NO_STORE = /^(console|Math|invocation|rebuild|storePaths)$|[Oo]ptions$/;

/** Returns the names of the kernel's inner parts that a file uses. */
export function findLogUses(file: string, text: string): string[] {
  if (!/\blog|replica|wseq|witness|OfferedLog/i.test(text)) return [];
  const found = new Set<string>();
  const valueOf = new Map<Node, Node | null>();
  const check = (member: Node, owner: Node | null | undefined): void => {
    if (nameOf(member) === "log" && !NO_STORE.test(nameOf(owner))) found.add("log");
  };
  new Visitor({
    Identifier: ({ name }) => {
      if (INNER_NAME.test(name)) found.add(name);
    },
    MemberExpression: ({ object, property }) => check(property, object),
    VariableDeclarator: ({ id, init }) => void valueOf.set(id, init),
    ObjectPattern: (pattern) => {
      for (const property of pattern.properties)
        if (property.type === "Property") check(property.key, pattern.typeAnnotation ?? valueOf.get(pattern));
    },
  }).visit(parseSync(file, text).program);
  return [...found];
}

/** The last name in an expression or a type. A type that is written out in place is that of options. */
function nameOf(node: Node | null | undefined): string {
  switch (node?.type) {
    case "Identifier":
      return node.name;
    case "PrivateIdentifier":
      return `#${node.name}`;
    case "Literal":
      return String(node.value);
    case "MemberExpression":
      return nameOf(node.property);
    case "AwaitExpression":
      return nameOf(node.argument);
    case "CallExpression":
      return nameOf(node.callee);
    case "TSTypeAnnotation":
      return nameOf(node.typeAnnotation);
    case "TSTypeReference":
      return nameOf(node.typeName);
    case "TSTypeLiteral":
      return "options";
    default:
      return "";
  }
}
