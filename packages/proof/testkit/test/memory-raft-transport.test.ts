import { type Message, type RaftTransport, type RaftTransportEvents } from "@lattice/raft";
import { describeRaftTransport } from "@lattice/testkit";
import { raftTransportChecks } from "../src/raft-transport/describe-raft-transport.ts";
import { type RaftTransportUnderTest } from "../src/raft-transport/raft-transport-under-test.ts";
import { describe, expect, it } from "vitest";
import { MemoryRaftNetwork } from "./memory-raft-network.ts";

/** `alter` changes a transport before the suite gets it. */
function memoryUnderTest(
  alter: (transport: RaftTransport) => RaftTransport = (each) => each,
): RaftTransportUnderTest {
  return {
    open: async () => {
      const network = new MemoryRaftNetwork();
      return {
        join: async (id, events) => alter(network.join(id, events)),
        [Symbol.asyncDispose]: async () => {},
      };
    },
  };
}

describeRaftTransport("MemoryRaftNetwork", memoryUnderTest());

/** Creates transports that send something other than they should. */
function sending(
  change: (message: Message, send: (message: Message) => void) => void,
): RaftTransportUnderTest {
  return memoryUnderTest((transport) => ({
    send: (message) => change(message, (each) => transport.send(each)),
    close: () => transport.close(),
    [Symbol.asyncDispose]: () => transport.close(),
  }));
}

/** Creates a network that delivers every message to all members. */
function gossiping(): RaftTransportUnderTest {
  return {
    open: async () => {
      const network = new MemoryRaftNetwork();
      const all: RaftTransportEvents[] = [];
      return {
        join: async (id, events) => {
          all.push(events);
          const received = (message: Message) => all.forEach((each) => each.received(message));
          return network.join(id, { ...events, received });
        },
        [Symbol.asyncDispose]: async () => {},
      };
    },
  };
}

describe("the suite rejects a transport that", () => {
  it.each([
    [
      "changes a message",
      "delivers every kind of message unchanged",
      sending((message, send) =>
        send(message.type === "heartbeat" ? { ...message, round: 1 + message.round } : message),
      ),
    ],
    ["also delivers messages to others", "delivers a message only to its recipient", gossiping()],
    [
      "throws if the recipient does not exist",
      "ignores messages to members that do not exist",
      sending((message, send) => {
        if (message.to > 3) throw new Error("who is that?");
        send(message);
      }),
    ],
  ])("%s", async (_, check, under) => {
    await expect(raftTransportChecks[check]!(under)).rejects.toThrow();
  });
});
