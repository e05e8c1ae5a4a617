/** Advice for a program that has a store without a node. It names only calls of the kernel. */
import type { Block } from "../gate/block.ts";
import { listNames } from "../gate/block-error.ts";

const NEW_STORE = "recreateStore(store, { directory }) makes a new store of your own, with the same content";

/** `call` is the one that this copy may not make. */
export function askHigherRole(call: string): string {
  return `call ${call} on the copy of an admin or an owner; if none is left, ${NEW_STORE}`;
}

export const ASK_HIGHER_RANK: string = `call revoke on the copy of an owner that does; if there is none, ${NEW_STORE}`;

/** Returns undefined if the words of a node fit. */
export function programWords(block: Block): string | undefined {
  if (block.kind === "returning") {
    const members = block.holders.length === 0 ? "another member" : listNames(block.holders);
    return `this copy comes from a backup, and may lack later writes of its author: sync with ${members}; if no such copy is left, call resumeWrites(store)`;
  }
  if (block.kind !== "not-writer") return undefined;
  if (block.cause === "reader") return `this copy is not a writer of the store: ${askHigherRole("admit")}`;
  if (block.cause === "removed")
    return `this copy is no longer a member of the store: ${askHigherRole("admit")}`;
  if (block.cause !== "not-admitted") return undefined;
  return `this copy has not received its membership yet: sync after an admin or an owner has called admit; if none is left, ${NEW_STORE}`;
}
