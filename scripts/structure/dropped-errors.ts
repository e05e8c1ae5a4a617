/**
 * Finds errors that are dropped without a stated reason.
 *
 * An error is dropped by a handler that does nothing or only gives a constant, as in `.catch(() => undefined)` and
 * `catch { return false; }`, and by a `Promise.allSettled` whose results nobody reads.
 *
 * The reason is a comment in the handler or directly above its statement. One comment covers several such statements in
 * a row. If the constant becomes the result of a function, the comment of that function counts too.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseSync, visitorKeys, type Node } from "oxc-parser";

export function findDroppedErrors(root: string, files: readonly string[]): string[] {
  return files.flatMap((file) =>
    linesWithDroppedErrors(file, readFileSync(join(root, file), "utf8")).map(
      (line) => `${file}:${line}: drops an error; handle it, or say in a comment why that is safe`,
    ),
  );
}

export function linesWithDroppedErrors(file: string, text: string): number[] {
  if (!/catch|allSettled|\.then\(/.test(text)) return [];
  const { program, comments } = parseSync(file, text);
  /** The ends of comments, and of the statements that they cover. */
  const reasonEnds = new Set(comments.map(({ end }) => end));
  const hasReasonAbove = (node: Node | undefined): boolean =>
    node !== undefined && reasonEnds.has(text.slice(0, node.start).trimEnd().length);
  const lines: number[] = [];
  walk(program, [], (node, ancestors) => {
    const handler = droppingHandler(node, ancestors);
    if (handler === undefined) return;
    const statement = statementOf(ancestors);
    // In a chain of calls, the comment may stand above the link that has the handler.
    const from =
      node.type === "CallExpression" && node.callee.type === "MemberExpression"
        ? node.callee.object.end
        : node.start;
    const isResult =
      (node.type === "CatchClause" ? node.body.body[0] : statement)?.type === "ReturnStatement";
    const hasReason =
      [statement, ancestors.findLast(isStatement), node].some(hasReasonAbove) ||
      comments.some(({ start }) => start > from && start < handler.end) ||
      (isResult && hasReasonAbove(ancestors.find(isFunctionDeclaration)));
    if (hasReasonAbove(statement)) reasonEnds.add(statement.end);
    if (!hasReason) lines.push(text.slice(0, handler.start).split("\n").length);
  });
  return lines;
}

function droppingHandler(node: Node, ancestors: readonly Node[]): Node | undefined {
  if (node.type === "CatchClause") return doesNothing(node.body) ? node : undefined;
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  const method = node.callee.property.type === "Identifier" ? node.callee.property.name : "";
  if (method === "allSettled") {
    const user = ancestors.findLast(({ type }) => type !== "AwaitExpression" && type !== "UnaryExpression");
    return user?.type === "ExpressionStatement" ? node : undefined;
  }
  const handler = method === "catch" ? node.arguments[0] : method === "then" ? node.arguments[1] : undefined;
  return handler !== undefined && doesNothing(handler) ? handler : undefined;
}

function doesNothing(node: Node | null): boolean {
  switch (node?.type) {
    case undefined:
    case "Literal":
    case "BreakStatement":
    case "ContinueStatement":
      return true;
    case "Identifier":
      return /^(undefined|ignore|noop|[A-Z_]+)$/.test(node.name);
    case "ArrayExpression":
      return node.elements.every(doesNothing);
    case "ObjectExpression":
      return node.properties.length === 0;
    case "ArrowFunctionExpression":
    case "FunctionExpression":
      return doesNothing(node.body);
    case "BlockStatement":
      return node.body.every(doesNothing);
    case "ReturnStatement":
    case "UnaryExpression":
      return doesNothing(node.argument);
    default:
      return false;
  }
}

/** Includes an `if` or a loop that has the statement as its body, without braces. */
function statementOf(ancestors: readonly Node[]): Node {
  let at = ancestors.findLastIndex(isStatement);
  while (isStatement(ancestors[at - 1]!)) at--;
  return ancestors[at]!;
}

function isStatement({ type }: Node): boolean {
  return /(?<!Block)Statement$|Declaration$|Definition$/.test(type);
}

function isFunctionDeclaration(node: Node): boolean {
  const declared = node.type === "ExportNamedDeclaration" ? node.declaration : node;
  return declared?.type === "FunctionDeclaration" || declared?.type === "MethodDefinition";
}

/** Visits each node with its ancestors, the outermost first. */
function walk(node: Node, ancestors: Node[], visit: (node: Node, ancestors: readonly Node[]) => void): void {
  visit(node, ancestors);
  ancestors.push(node);
  for (const key of visitorKeys[node.type] ?? []) {
    const children = Reflect.get(node, key) as Node | (Node | null)[] | null;
    for (const child of Array.isArray(children) ? children : [children])
      if (child) walk(child, ancestors, visit);
  }
  ancestors.pop();
}
