import { equalBytes, LatticeError } from "@lattice/model";
import type { Store } from "../driver/store.ts";

/** Only a node has the child stores and the content of files, so a backup or a copy without it would lack them. */
export function assertPlain(store: Store, action: "export" | "copy"): void {
  store.gate.assert("stale-read");
  if (isUnsyncedCopy(store))
    throw new LatticeError("failed-precondition", "this copy is still empty: sync it first");
  const part = partInNode(store);
  if (part === undefined) return;
  throw new LatticeError(
    "failed-precondition",
    `this store has ${part}, which only a node can ${action}: open its directory with openRuntime of @lattice/runtime, and call client.store.${action}`,
  );
}

/** A new copy has only the genesis of another author, and must not pass for an empty store. */
function isUnsyncedCopy({ log, history, author }: Store): boolean {
  const hasOnlyGenesis = log.head.wseq === 1 && history.snapshot === undefined;
  return hasOnlyGenesis && !equalBytes(history.genesis.intention.author, author);
}

function partInNode({ parent, system, type, state }: Store): string | undefined {
  if (parent !== undefined) return "a parent";
  if (system.children().length > 0) return "child stores";
  const [file] = type.files?.inState(state!.tables) ?? [];
  return file === undefined ? undefined : "files";
}
