import type { Channel } from "./channel.ts";

export type Accept = (channel: Channel) => void;

/** Passes a channel to its handler. If the handler throws or its promise rejects, the channel is aborted. */
export function acceptChannel(accept: Accept, channel: Channel): void {
  try {
    const outcome: unknown = accept(channel);
    if (outcome instanceof Promise) outcome.catch(() => channel.abort());
  } catch {
    channel.abort();
  }
}
