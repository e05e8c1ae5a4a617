/** A switch to a checkpoint closes a store, and opens it again as a new `Store`. Callers must not notice that. */
import type { NodeCore } from "@lattice/node";

/** Runs work that may run twice, until no store has closed under it. The work may concern several stores. */
export async function betweenSwitches<T>(
  node: NodeCore,
  work: () => T | Promise<T>,
  whenOver = (): Promise<void> | undefined => node.whenAllReopened(),
): Promise<T> {
  for (;;) {
    await whenOver();
    const open = node.entries().flatMap(({ store }) => (store?.isOpen === true ? store : []));
    const isSteady = (): boolean => whenOver() === undefined && open.every(({ isOpen }) => isOpen);
    try {
      const result = await work();
      if (isSteady()) return result;
    } catch (error) {
      if (isSteady()) throw error;
    }
  }
}
