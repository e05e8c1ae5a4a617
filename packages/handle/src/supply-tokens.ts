import type { Calls } from "./calls.ts";

/** Gets a token for each team of the device that its keeper has lost, until the signal aborts. Never rejects. */
export async function supplyTokens(
  calls: Calls,
  newToken: () => Promise<string>,
  signal: AbortSignal,
): Promise<void> {
  try {
    for await (const store of calls.stream("watchLostTeams", undefined, { signal }))
      try {
        await calls.request("renewKeeper", { store, token: await newToken() }, { signal });
      } catch {
        // The team keeps its warning, and the node asks again later.
      }
  } catch {
    // The node has stopped.
  }
}
