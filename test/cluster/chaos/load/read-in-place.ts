/** Keeps reading at one member. Other clients leave a leader that is cut off, so they would miss its stale answers. */
import { setTimeout as delay } from "node:timers/promises";
import type { StoreClient } from "./store-client.ts";
import { KEY_COUNT } from "./workload.ts";

const PAUSE_MS = 100;

export async function readInPlace(client: StoreClient, signal: AbortSignal): Promise<void> {
  for (let count = 0; !signal.aborted; count++) {
    await client.get(`chaos/key-${count % KEY_COUNT}`);
    await delay(PAUSE_MS);
  }
}
