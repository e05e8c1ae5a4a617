/**
 * Problems for the health check. Everyone on the machine can read it, so it contains numbers but no names.
 */
import { counted } from "@lattice/model";
import type { Node } from "@lattice/node";

export function nodeProblems(node: Node): string[] {
  const { stores } = node.figures();
  const open = stores.flatMap((store) => store.open ?? []);
  return [
    problem(stores.length - open.length, "not open"),
    problem(open.filter(({ isDiskFull }) => isDiskFull).length, "on a full disk"),
    problem(open.filter(({ isProjectionPaused }) => isProjectionPaused).length, "waiting for newer software"),
  ].flat();
}

function problem(count: number, what: string): string[] {
  return count === 0
    ? []
    : [`${counted(count, "store is", "stores are")} ${what}: see the status of the node`];
}
