import type { Context } from "../line/context.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";

/** Mentions the recovery phrase after the first store of a node, and only to a user at a terminal. */
export async function offerPhrase(context: Context): Promise<void> {
  const { ask, client, output, signal } = context;
  if (ask === undefined || !isAtTerminal(context)) return;
  // The store exists, so the command must not fail over a hint.
  const status = await (await client()).node.getStatus({}, { signal }).catch(() => undefined);
  if (status?.storeCount === 1 && status.person?.hasPhrase !== true)
    output.note('this store has no recovery phrase; "person create" makes one for the stores that follow');
}
