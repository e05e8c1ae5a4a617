import type { Channel } from "./channel.ts";

/** Returns a channel for the frames that follow those already read from `frames`. A channel can be iterated only once. */
export function continueChannel(
  channel: Channel,
  frames: AsyncIterator<Uint8Array>,
  { peer, protocol, outbound, route }: Pick<Channel, "peer" | "protocol" | "outbound" | "route"> = channel,
): Channel {
  return {
    peer,
    protocol,
    outbound,
    route,
    frames: { [Symbol.asyncIterator]: () => frames },
    get closed() {
      return channel.closed;
    },
    send: (frame) => channel.send(frame),
    close: () => channel.close(),
    abort: () => channel.abort(),
    [Symbol.asyncDispose]: () => channel.close(),
  };
}
