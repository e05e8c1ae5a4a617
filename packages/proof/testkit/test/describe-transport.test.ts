/**
 * Checks that the suite for transports finds broken implementations. Correct ones are tested in the other
 * files of this folder.
 */
import type { Channel, Transport } from "@lattice/net";
import { MemoryNetwork, signerNamed } from "@lattice/testkit";
import { transportChecks } from "../src/transport/describe-transport.ts";
import { type TransportUnderTest } from "../src/transport/transport-nodes.ts";
import { expect, it } from "vitest";
import { altered } from "./altered.ts";

let made = 0;

function broken(
  change: (channel: Channel) => Partial<Channel>,
  ofTransport: (transport: Transport) => Partial<Transport> = () => ({}),
): TransportUnderTest {
  const network = new MemoryNetwork();
  return {
    open: async () => {
      const transport = network.transport(signerNamed(`broken ${made++}`).publicKey);
      return altered<Transport>(transport, {
        open: async (...given) => {
          const channel = await transport.open(...given);
          return altered<Channel>(channel, change(channel));
        },
        ...ofTransport(transport),
      });
    },
    deadAddress: `/memory/${"00".repeat(32)}`,
  };
}

/** Drops every hundredth frame. */
function losing(channel: Channel): Partial<Channel> {
  let count = 0;
  return { send: async (frame) => (++count % 100 === 0 ? undefined : await channel.send(frame)) };
}

it.each<[string, TransportUnderTest]>([
  ["identifies both ends by their keys", broken((channel) => ({ outbound: !channel.outbound }))],
  ["keeps the order of 10,000 small frames", broken(losing)],
  [
    "rejects frames that are too long or empty, and continues",
    broken((channel) => ({ send: async (frame) => await channel.send(frame.subarray(0, 100)) })),
  ],
  [
    "makes the sender wait for its reader, without blocking other channels",
    broken((channel) => ({ send: async (frame) => void channel.send(frame).catch(() => undefined) })),
  ],
  [
    "can be closed twice, and after an abort",
    broken(() => ({ close: () => Promise.reject(new Error("closed")) })),
  ],
  [
    "an unreachable peer is unavailable",
    broken(
      () => ({}),
      () => ({ open: () => Promise.reject(new TypeError("no route")) }),
    ),
  ],
  [
    "cannot open a channel to itself",
    broken(
      () => ({}),
      (transport) => ({ open: async () => ({ peer: transport.self }) as Channel }),
    ),
  ],
])("finds an implementation that breaks: %s", async (name, under) => {
  await expect(transportChecks[name]!(under)).rejects.toThrow();
  await expect(transportChecks[name]!(broken(() => ({})))).resolves.toBeUndefined();
});
