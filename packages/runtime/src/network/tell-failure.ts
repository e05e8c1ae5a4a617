import type { Store } from "@lattice/kernel";
import { say, type Log, type Reason, type Wording } from "@lattice/model";
import type { Node } from "@lattice/node";

/** Tells a program of a failure that no call of it reports. */
export function tellFailure(text: string, log: Log | undefined): void {
  if (log === undefined) process.emitWarning(text, "LatticeWarning");
  else log("error", text);
}

/** A short program never looks at its status, so it hears at its end of members that show other results. */
export function tellDifferences(
  node: Node,
  { log, wording }: { log?: Log | undefined; wording?: Wording | undefined },
): void {
  for (const { row, store } of node.entries())
    if (store?.isOpen === true && row.parentHash === undefined)
      for (const line of differencesIn(node, store)) tellFailure(say(line, wording), log);
}

function differencesIn(node: Node, root: Store): Reason[] {
  try {
    return node.knownDifferences(root);
  } catch {
    // A store that cannot be read reports that itself, and must not keep its program from closing.
    return [];
  }
}

/** Words for a last sync that has left writes behind. The close succeeds, because a caller that repeats its job would write twice. */
export function notSyncedText(cause: string): string {
  return `writes are saved here, not synced: ${cause}`;
}
