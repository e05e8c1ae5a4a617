/**
 * Syncs the root with a peer before a child takes in a write whose key this node lacks (encryption.md §4). The two stores have
 * different sessions, so a write can overtake its key, which would cost a rebuild.
 */
import { decodeOps } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { keyIdIn } from "@lattice/keyring";
import { bytesKey, decodeIntention, nextAbort, withTimeout, type Clock } from "@lattice/model";
import type { SessionExtension, SessionPort } from "@lattice/sync";
import { KEY_WAIT_MS, SCREENED_KEYS_MAX } from "../../../limits.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

export function keyScreen({ store, peer }: SessionPort, ports: SessionPorts): SessionExtension[] {
  const cipher = store.parent && cipherOf(store);
  if (cipher === undefined) return [];
  const screened = new Set<string>();
  let lastId: Uint8Array | undefined;

  const hasUnknownKey = (body: Uint8Array): boolean => {
    // Decoding would hash each write once more, and most have the key of the one before.
    if (lastId !== undefined && contains(body, lastId)) return false;
    const payload = payloadIn(body);
    const id = payload && keyIdIn(payload);
    if (id === undefined) return false;
    lastId = id.slice();
    if (screened.size >= SCREENED_KEYS_MAX || screened.has(bytesKey(id))) return false;
    screened.add(bytesKey(id));
    return cipher.isLocked(payload!);
  };

  const syncRoot = async (): Promise<true> => {
    const { clock, catalog, connector } = ports;
    const root = catalog.rootOf(store)?.store;
    // If that fails, the writes are locked for a while.
    await waitForKeys(root && connector.session(root, peer)?.syncNow(), clock);
    return true;
  };

  return [{ receive: {}, screen: ({ bodies }) => bodies.filter(hasUnknownKey).length === 0 || syncRoot() }];
}

/** Resolves when the work has ended in any way, or when a child's session must go on without it. */
export function waitForKeys(work: Promise<unknown> | undefined, clock: Clock): Promise<unknown> {
  const ended = Promise.allSettled([work]);
  return withTimeout({ clock, timeoutMs: KEY_WAIT_MS }, (over) => Promise.race([ended, nextAbort(over)]));
}

function payloadIn(body: Uint8Array): Uint8Array | undefined {
  const intention = decodeIntention(body);
  const op = typeof intention === "string" ? undefined : decodeOps(intention)?.op;
  return op?.oneofKind === "app" ? op.app.payload : undefined;
}

function contains(bytes: Uint8Array, part: Uint8Array): boolean {
  for (let at = bytes.indexOf(part[0]!); at >= 0; at = bytes.indexOf(part[0]!, at + 1)) {
    let count = 1;
    while (count < part.length && bytes[at + count] === part[count]) count++;
    if (count === part.length) return true;
  }
  return false;
}
