/**
 * Sends a child's writes only after the keys of circles that they may need (circles.md §5). The two stores have different
 * sessions, so a value could overtake its key, and be lost with its writer's disk. Every page loads this file.
 */
import type { Store } from "@lattice/kernel";
import { hasCircles, usedCirclesOf } from "@lattice/keyring";
import type { SessionExtension, SessionPort } from "@lattice/sync";
import { loadCircleCalls } from "#circle-calls";
import { waitForKeys } from "../encryption/key-screen.ts";
import type { KeyDelivery, KeyDeliveryOptions } from "./key-delivery.ts";

export function keysFirst(session: SessionPort, options: KeyDeliveryOptions): SessionExtension {
  let loading: Promise<unknown> | undefined;
  let delivery: KeyDelivery | undefined;

  const load = async (root: Store): Promise<void> => {
    const loaded = await loadCircleCalls();
    delivery = new loaded.KeyDelivery(session, options);
    await usedCirclesOf(root);
  };
  const beforeBatch = (): Promise<void> | undefined => {
    const root = session.store.parent && options.catalog.rootOf(session.store)?.store;
    if (root === undefined || !hasCircles(root)) return undefined;
    // A page that cannot load the code must still sync.
    loading ??= waitForKeys(load(root), options.clock);
    return loading.then(() => delivery?.wait(root));
  };
  return { receive: {}, beforeBatch };
}
