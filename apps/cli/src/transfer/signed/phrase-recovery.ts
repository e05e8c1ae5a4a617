/** Lets the recovery phrase admit this node to the stores of an imported backup, and prints how that went. */
import { codeIn, reasonOf } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../../line/context.ts";

/** Returns the roots that have not admitted this node, after a warning for each. Throws if none has. */
export async function recoverRoots(
  context: Context,
  request: Partial<daemon.RecoverStoresRequest>,
): Promise<string[]> {
  const { node } = await context.client();
  const { output, signal } = context;
  context.progress("recovering with the phrase");
  const { refused, warnings, admitted } = await node.recoverStores(request, { signal });
  for (const text of warnings) output.warn(text);
  if (admitted) output.note('this node is one of your devices now; "peer list" shows the others');
  return refused;
}

/**
 * Enters the account of a phrase, and its teams. Returns undefined if this node has no copy of that account. `force`
 * accepts a team's keeper or member even if it lacks a change of members that the account knows of, such as a removal.
 */
export async function adoptAccount(
  context: Context,
  request: Partial<daemon.RecoverAccountRequest>,
): Promise<daemon.RecoverAccountReply | undefined> {
  const { node } = await context.client();
  const { output, signal } = context;
  context.progress("recovering with the phrase");
  try {
    const reply = await node.recoverAccount(request, { signal });
    for (const text of reply.failures) output.warn(text);
    return reply;
  } catch (error) {
    // Without a copy of the account, the node asks for a keeper, a server from which it could fetch one.
    if (codeIn(reasonOf(error))?.code === "keeper-needed") return undefined;
    throw error;
  }
}
