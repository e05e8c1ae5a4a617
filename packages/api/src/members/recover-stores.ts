/**
 * Makes this node a device of a person after their backup is imported. The backup brings the stores, but this node has
 * a key of its own and is not a member of them. The person's recovery phrase can admit it.
 *
 * If the node has a copy of the person's account, one recovery enters all teams that the account lists. Each other root
 * store needs a join of its own.
 */
import type { Store } from "@lattice/kernel";
import { codeIn, reason, reasonOf, type Reason } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import type { Caller } from "../operations/operation.ts";
import { runOperation } from "../operations/run-operation.ts";
import { isLocked } from "../stores/store-message.ts";

/** Returns the warnings of a step that has admitted this node, and undefined if the step had nothing to do. */
type Entering = Promise<readonly Reason[] | undefined>;

export async function recoverStores(
  node: Node,
  { stores, phrase, added }: daemon.RecoverStoresRequest,
  caller: Caller,
): Promise<WithReasons<daemon.RecoverStoresReply>> {
  const entered: (readonly Reason[] | undefined)[] = [];
  const errorByStore = new Map<string, unknown>();
  const refusals: Reason[] = [];
  try {
    entered.push(await enterAccount(node, phrase, caller));
    // One store that the phrase does not open must not keep the others from coming back.
    for (const store of new Set(stores)) {
      const name = node.storeName(node.resolve(store)) || store;
      try {
        entered.push(await enterRoot(node, { store, phrase }, caller));
      } catch (error) {
        errorByStore.set(store, error);
        refusals.push(reason`${name}: ${reasonOf(error)}`);
      }
    }
  } finally {
    for (const store of added) await deleteIfStranger(node, store);
  }
  caller.signal.throwIfAborted();
  const [firstError] = errorByStore.values();
  if (errorByStore.size > 0 && errorByStore.size === new Set(stores).size) throw firstError;
  return {
    refused: [...errorByStore.keys()],
    warnings: [...entered.flatMap((warnings) => warnings ?? []), ...refusals],
    admitted: entered.some((warnings) => warnings !== undefined),
  };
}

/** A node keeps an account that its user has asked for, even if that has ended. */
async function enterAccount(node: Node, phrase: string, caller: Caller): Entering {
  const { state, isImplicit } = await (await node.account()).status();
  if (state !== "none" && !isImplicit) return undefined;
  try {
    const request = { phrase, keeper: "", force: false };
    return (await runOperation(node, { name: "recoverAccount", request }, caller)).failures;
  } catch (error) {
    // Without a copy of the account, the node asks for a keeper, from which it could fetch one.
    if (codeIn(reasonOf(error))?.code === "keeper-needed") return undefined;
    throw error;
  }
}

async function enterRoot(
  node: Node,
  { store, phrase }: { store: string; phrase: string },
  { signal }: Caller,
): Entering {
  await node.whenAllSwitched();
  const root = node.rootOf(node.open(store));
  if (wasAdmitted(root) && !isLocked(root)) return undefined;
  // A join needs a token that names the store. The link of the imported copy is one, and the phrase does the admitting.
  let warnings: readonly Reason[] = [];
  for await (const step of node.join(node.link(root), { phrase, signal })) warnings = step.warnings ?? [];
  return warnings;
}

/** A phrase can be checked only against an imported root, and a refusal must leave no locked store behind. */
async function deleteIfStranger(node: Node, store: string): Promise<void> {
  try {
    const entry = node.resolve(store);
    if (entry.store === undefined || entry.store.parent !== undefined || wasAdmitted(entry.store)) return;
    // The file still has all that the copy has, so no member needs to confirm that.
    await node.lifecycle.delete(entry, { force: true, signal: new AbortController().signal });
  } catch {
    // This error must not hide why the recovery has failed. The store stays, and the call can be repeated.
  }
}

function wasAdmitted(root: Store): boolean {
  return root.roster.wasAdmitted(root.author);
}
