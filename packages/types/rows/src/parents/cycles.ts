/**
 * Keeps track of the rows that are their own ancestors, as when one member moves folder A into B while another moves B
 * into A. No query from the top of the tree reaches such rows. Core; no I/O.
 *
 * A new cycle passes through a row that has moved and has children. So only such a move costs anything: one walk
 * through the ancestors of that row.
 */

interface Linked<Row> {
  readonly parents: readonly Row[];
  readonly children: ReadonlySet<Row> | undefined;
}

export class Cycles<Row extends Linked<Row>> {
  /** The rows in cycles at the last `update`. */
  #rows = new Set<Row>();
  readonly #moved = new Set<Row>();

  has(row: Row): boolean {
    return this.#rows.has(row);
  }

  /**
   * Returns the rows of the cycles that pass through no hidden row, each with the first of its parents that leads back
   * to it.
   */
  without(hidden: ReadonlySet<Row>): Map<Row, Row> {
    return cyclesAbove(this.#rows, (row) => (hidden.has(row) ? [] : row.parents));
  }

  /** Notes that a row has other parents than before. */
  noteMove(row: Row): void {
    this.#moved.add(row);
  }

  /** Takes the noted moves into account. Returns whether any of them has closed or changed a cycle. */
  update(): boolean {
    const moved = [...this.#moved];
    this.#moved.clear();
    const found = cyclesAbove(moved.filter(({ children }) => children?.size));
    const hasChanged = moved.some((row) => found.has(row) || this.has(row));
    if (hasChanged) this.#rows = new Set(cyclesAbove([...this.#rows, ...found.keys()]).keys());
    return hasChanged;
  }
}

/**
 * Finds the cycles among these rows and their ancestors, with Tarjan's algorithm. It sorts the rows into *components*,
 * in each of which all rows lead to each other. It does not recurse, because a tree can be deeper than the call stack.
 */
function cyclesAbove<Row extends Linked<Row>>(
  starts: Iterable<Row>,
  parentsOf = (row: Row): readonly Row[] => row.parents,
): Map<Row, Row> {
  const parentByRow = new Map<Row, Row>();
  // The visited rows whose component is not complete yet. A *place* is an index into this list.
  const open: Row[] = [];
  // For each visited row, the lowest place to which it is known to lead. It is infinite once the row has left `open`.
  const lowestPlaceByRow = new Map<Row, number>();
  // The places of the rows on the way from the start to the present one.
  const path: number[] = [];

  const visit = (row: Row): void => {
    lowestPlaceByRow.set(row, open.length);
    path.push(open.length);
    open.push(row);
  };
  const leave = (row: Row, place: number): void => {
    const lowestPlace = Math.min(place, ...parentsOf(row).map((parent) => lowestPlaceByRow.get(parent)!));
    lowestPlaceByRow.set(row, lowestPlace);
    if (lowestPlace < place) return;

    const component = new Set(open.splice(place));
    for (const member of component) {
      lowestPlaceByRow.set(member, Infinity);
      // A row outside all cycles is a component of its own, and has no parent in it.
      const parent = parentsOf(member).find((each) => component.has(each));
      if (parent !== undefined) parentByRow.set(member, parent);
    }
  };

  for (const start of starts) {
    if (!lowestPlaceByRow.has(start)) visit(start);
    while (path.length > 0) {
      const row = open[path.at(-1)!]!;
      const unvisited = parentsOf(row).find((parent) => !lowestPlaceByRow.has(parent));
      if (unvisited === undefined) leave(row, path.pop()!);
      else visit(unvisited);
    }
  }
  return parentByRow;
}
