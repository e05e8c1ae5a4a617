/**
 * Joins two channels, so that each gets the frames of the other. In a keeper on several machines, the process that has
 * a client's connection uses this to forward a channel to the process that owns the client's team.
 *
 * Each direction ends by itself, because one side may close and still read what the other sends.
 */
import type { Clock } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { hangUp } from "@lattice/node/internal/keeper";
import { LINGER_MS } from "../limits.ts";

/** Resolves when both directions have ended. Never rejects. */
export async function splice(a: Channel, b: Channel, clock: Clock): Promise<void> {
  await Promise.all([pass({ from: a, to: b }, clock), pass({ from: b, to: a }, clock)]);
}

async function pass({ from, to }: { from: Channel; to: Channel }, clock: Clock): Promise<void> {
  try {
    for await (const frame of from.frames) await to.send(frame);
  } catch {
    // Only `send` throws, because the frames of a broken channel just end. So `to` has broken. Its last frames may
    // still be on their way to `from`, which is therefore aborted only later.
    clock.after(LINGER_MS, () => from.abort());
    return;
  }

  await to.close();
  // `from.closed` means that nothing can be sent on `from` either. The frames of `to` then have nowhere to go, so
  // `hangUp` aborts `to` unless it ends soon.
  if (from.closed) await hangUp(to, clock);
}
