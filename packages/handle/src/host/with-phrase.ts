/** Creates and joins root stores with the option `phrase`. */
import { decodeStoreLink } from "@lattice/kernel/internal";
import type { Entry, JoinStep, NodeCore } from "@lattice/node";

export async function createRoot(
  node: NodeCore,
  { name, type, phrase }: { name: string; type: string; phrase?: string | undefined },
): Promise<Entry> {
  await usePhrase(node, phrase);
  return await node.createStore({ name, type, parent: undefined });
}

/** With a link, the phrase recovers its person. With an invite, it becomes that of the new member. */
export async function* joinWithPhrase(
  node: NodeCore,
  token: string,
  { phrase, ...choices }: NonNullable<Parameters<NodeCore["join"]>[1]>,
): AsyncIterable<JoinStep> {
  const isRecovery = decodeStoreLink(token) !== undefined;
  if (!isRecovery) await usePhrase(node, phrase);
  yield* node.join(token, isRecovery ? { ...choices, phrase } : { ...choices, ownPhrase: phrase });
}

/** The caller has chosen the phrase for this store, so it replaces an earlier one. Existing stores keep theirs. */
export async function usePhrase(node: NodeCore, phrase: string | undefined): Promise<void> {
  if (phrase !== undefined) await node.people.create({ phrase, force: true });
}
