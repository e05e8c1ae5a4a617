/**
 * Chooses between two sessions that two nodes have about one store. If both are new, the one dialed by the node with the
 * smaller key stays, so both nodes decide alike. If one is old, it is presumed dead, and the newer one stays. Of two new ones,
 * a direct session replaces a relayed one.
 */
import { compareBytes, type PubKey } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { FAULT_PAUSE_MS, SIMULTANEOUS_MS } from "../limits.ts";
import type { Peering } from "./peering.ts";

/** Whether a new channel replaces the current session of a peering. */
export function prevails(
  channel: Channel,
  peering: Peering,
  { self, nowMs }: { self: PubKey; nowMs: number },
): boolean {
  const { session } = peering;
  const bannedMs = peering.bannedUntilMs - nowMs;
  // A longer wait means that the clock was set back.
  if (!channel.outbound && bannedMs > 0 && bannedMs <= FAULT_PAUSE_MS) return false;
  if (session === undefined) return true;
  if (Math.abs(nowMs - peering.startedMs) > SIMULTANEOUS_MS) return true;
  if (peering.route?.kind !== channel.route?.kind) return channel.route?.kind === "direct";
  // Nodes do not dial while they have a session, so a peer that dials again has lost its own.
  if (session.outbound === channel.outbound) return true;
  const weAreSmaller = compareBytes(self, peering.peer) < 0;
  return channel.outbound === weAreSmaller;
}
