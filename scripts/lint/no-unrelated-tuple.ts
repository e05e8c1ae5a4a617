/**
 * Forbids taking apart an array that is written in the same statement, as in `const [a, b] = [x, y]`. The reader
 * has to pair names and values by counting. A swap is allowed, and so is a list with a spread in it.
 */
import type { RuleTester } from "oxlint/plugins-dev";

type Rule = Parameters<RuleTester["run"]>[1];
type Context = Parameters<NonNullable<Rule["create"]>>[0];
type Visitor = ReturnType<NonNullable<Rule["create"]>>;
type Assignment = Parameters<NonNullable<Visitor["AssignmentExpression"]>>[0];
type Expression = Assignment["right"];
type Tuple = Extract<Expression, { type: "ArrayExpression" }>;
type Pattern = Extract<Assignment["left"], { type: "ArrayPattern" }>;

const MESSAGE = "Give each value a statement of its own. Only a swap may use a tuple.";

export const noUnrelatedTuple: Rule = {
  create: (context) => ({
    VariableDeclarator(node) {
      if (node.id.type !== "ArrayPattern" || node.init === null) return;
      if (tupleIn(node.init) !== undefined) context.report({ node, message: MESSAGE });
    },
    AssignmentExpression(node) {
      if (node.left.type !== "ArrayPattern") return;
      const tuple = tupleIn(node.right);
      if (tuple === undefined || isSwap(context, node.left, tuple)) return;
      context.report({ node, message: MESSAGE });
    },
  }),
};

/** Returns the array that the expression writes out value by value, also behind `as` or `satisfies`. */
function tupleIn(expression: Expression): Tuple | undefined {
  if (expression.type === "TSAsExpression" || expression.type === "TSSatisfiesExpression")
    return tupleIn(expression.expression);
  if (expression.type !== "ArrayExpression") return undefined;
  const isList = expression.elements.some((element) => element?.type === "SpreadElement");
  return isList ? undefined : expression;
}

/** Whether both sides name the same places, in any order. */
function isSwap({ sourceCode }: Context, targets: Pattern, values: Tuple): boolean {
  const placesOf = ({ elements }: Pattern | Tuple): string =>
    elements
      .map((element) => (element === null ? "" : sourceCode.getText(element).replaceAll("!", "")))
      .sort()
      .join();
  return placesOf(targets) === placesOf(values);
}
