/**
 * Draws a DAG: one row per node, and one column (lane) per open line of descent.
 *
 *     *      a merge of two lines
 *     ├─╮
 *     * │
 *     │ *
 *     ├─╯
 *     *      their common ancestor
 *
 * Invariants
 *  1. Children are above their parents. The caller passes the nodes in this order.
 *  2. A lane stores the id of the node that it leads to. If that node is missing, the lane stays open to the
 *     end.
 */

export interface GraphNode {
  readonly id: string;
  readonly parents: readonly string[];
}

export interface GraphRow {
  /** Printed before the node's own text. */
  readonly mark: string;
  /** Lines between this node and the next. */
  readonly below: readonly string[];
}

type Lanes = (string | undefined)[];

export function drawGraph(nodes: readonly GraphNode[]): GraphRow[] {
  const lanes: Lanes = [];
  return nodes.map((node) => drawNode(node, lanes));
}

function drawNode(node: GraphNode, lanes: Lanes): GraphRow {
  const { lane: own } = laneFor(node.id, lanes);
  const mark = lanes
    .map((waiting, lane) => (lane === own ? "*" : waiting === undefined ? " " : "│"))
    .join(" ");
  const [first, ...others] = new Set(node.parents);
  lanes[own] = undefined;
  const joined = first === undefined ? -1 : lanes.indexOf(first);
  const below: string[] = [];
  // The node's own lane stays taken until all its edges are drawn, so that no parent gets it.
  lanes[own] = first;
  for (const parent of others) {
    if (parent === first) continue;
    const { lane, isNew } = laneFor(parent, lanes);
    below.push(drawEdge(lanes, { from: own, to: lane, isNew, closes: false }));
  }
  if (joined >= 0) {
    // Two lanes lead to the same parent, so the right one joins the left one.
    const left = Math.min(own, joined);
    const right = Math.max(own, joined);
    lanes[right] = undefined;
    below.push(drawEdge(lanes, { from: right, to: left, isNew: false, closes: true }));
  }
  while (lanes.length > 0 && lanes.at(-1) === undefined) lanes.pop();
  return { mark, below };
}

/** Returns the lane that leads to this id, or assigns a free one. */
function laneFor(id: string, lanes: Lanes): { lane: number; isNew: boolean } {
  const waiting = lanes.indexOf(id);
  if (waiting >= 0) return { lane: waiting, isNew: false };
  const free = lanes.indexOf(undefined);
  const lane = free >= 0 ? free : lanes.length;
  lanes[lane] = id;
  return { lane, isNew: true };
}

interface Edge {
  readonly from: number;
  readonly to: number;
  /** Whether the lane starts here. */
  readonly isNew: boolean;
  /** Whether the lane at `from` ends here. */
  readonly closes: boolean;
}

function drawEdge(lanes: Lanes, edge: Edge): string {
  const low = Math.min(edge.from, edge.to);
  const high = Math.max(edge.from, edge.to);
  let line = "";
  for (let lane = 0; lane < Math.max(lanes.length, high + 1); lane++) {
    const isInside = lane > low && lane < high;
    const isOpen = lanes[lane] !== undefined;
    if (lane === edge.from) line += cornerOf(edge);
    else if (lane === edge.to) line += endOf(edge);
    else if (isInside) line += isOpen ? "┼" : "─";
    else line += isOpen ? "│" : " ";
    line += lane >= low && lane < high ? "─" : " ";
  }
  return line.trimEnd();
}

function cornerOf({ from, to, closes }: Edge): string {
  if (closes) return to < from ? "╯" : "╰";
  return to < from ? "┤" : "├";
}

function endOf({ from, to, isNew }: Edge): string {
  if (isNew) return to < from ? "╭" : "╮";
  return to < from ? "├" : "┤";
}
