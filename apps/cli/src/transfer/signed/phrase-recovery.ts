/**
 * Makes this node a device of a person after their backup is imported. The backup brings the stores, but this
 * node has a key of its own and is not a member of them. The person's recovery phrase can admit it.
 *
 * If the person has an account, one call enters all teams that the account lists. Each other root store needs a join of
 * its own.
 */
import { codeIn, LatticeError, reasonOf, say } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../../line/context.ts";
import { explainOldNode } from "../../compat/old-node.ts";
import { COMMAND_WORDING } from "../../print/wording.ts";

/** Returns the ids of the roots that have not admitted this node, after a warning for each. Throws if none has. */
export async function recoverRoots(
  context: Context,
  roots: ReadonlyMap<string, daemon.Store>,
  phrase: string,
): Promise<string[]> {
  const { node } = await context.client();
  const { output, signal } = context;
  const account = await node.getAccount({}, { signal }).catch((error: unknown) => {
    // An older node has no accounts.
    if (LatticeError.from(error).code !== "unimplemented") throw error;
  });
  // Only a node without any account enters that of the phrase. One that has an account, even one that has ended, keeps
  // it, and only joins the roots below.
  if (account?.state === "none") {
    const adopted = await adoptAccount(context, { phrase });
    if (adopted) output.note('this node is one of your devices now; "account status" shows the others');
  }
  // This skips the teams that the account has just entered, because this node is a member of those by now.
  const errorByStore = new Map<string, unknown>();
  for (const store of roots.keys())
    await recoverRoot(context, { store, phrase }).catch((error: unknown) => errorByStore.set(store, error));
  signal.throwIfAborted();

  const [firstError] = errorByStore.values();
  if (errorByStore.size > 0 && errorByStore.size === roots.size) throw firstError;
  for (const [store, error] of errorByStore)
    output.warn(`${roots.get(store)!.name || store}: ${say(reasonOf(error), COMMAND_WORDING)}`);
  return [...errorByStore.keys()];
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
    const lacksCopy = codeIn(reasonOf(error))?.code === "keeper-needed";
    return lacksCopy ? undefined : explainOldNode(error);
  }
}

/** Joins one imported root store with the phrase, unless this node is already a member. */
export async function recoverRoot(
  context: Context,
  { store, phrase }: { store: string; phrase: string },
): Promise<void> {
  const client = await context.client();
  const { signal, output } = context;
  const { peers } = await client.store.listPeers({ store }, { signal });
  if (peers.some(({ self }) => self)) return;

  context.progress("recovering with the phrase");
  // A join needs a token that names the store. The link of the imported copy is one, and the phrase does the admitting.
  const { link: token } = await client.store.link({ store }, { signal });
  // Joining reports its progress in steps. Only the warnings of the last step, which is the result, are shown.
  let warnings: readonly string[] = [];
  for await (const step of client.node.join({ token, phrase }, { signal })) warnings = step.warnings;
  for (const text of warnings) output.warn(text);
  output.note('this node is one of your devices now; "device list" shows the others');
}
