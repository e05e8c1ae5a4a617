import { signerFromSeed } from "@lattice/model";
import { openLibp2pTransport, type Channel, type Transport } from "@lattice/net";
import { afterEach, describe, expect, it } from "vitest";
import { seedOf } from "./seed-of.ts";

const PROTOCOL = "/lattice/test/1";
const CHANNELS_COUNT_MAX = 256;
const opened: Transport[] = [];
let made = 3000;

async function open(): Promise<Transport> {
  const transport = await openLibp2pTransport({
    seed: seedOf(made++),
    listen: [{ host: "127.0.0.1" }],
    dialsQuic: true,
  });
  opened.push(transport);
  return transport;
}

/** Resolves with the first frame of each inbound channel, once there are `count` of them. */
function hear(transport: Transport, count: number): Promise<string[]> {
  const heard: string[] = [];
  const all = Promise.withResolvers<string[]>();
  const listen = async (channel: Channel): Promise<void> => {
    for await (const frame of channel.frames) {
      heard.push(Buffer.from(frame).toString());
      if (heard.length === count) all.resolve(heard);
    }
    await channel.close();
  };
  transport.handle(PROTOCOL, (channel) => void listen(channel));
  return all.promise;
}

/** Uses each channel, because one can be open here although the peer has refused it. */
async function expectHeard(channels: readonly Channel[], heard: Promise<string[]>): Promise<void> {
  const names = channels.map((_, index) => `channel ${index}`);
  await Promise.all(channels.map(async (channel, index) => await channel.send(Buffer.from(names[index]!))));
  expect((await heard).toSorted()).toEqual(names.toSorted());
}

afterEach(async () => {
  await Promise.all(opened.splice(0).map(async (transport) => await transport.close()));
});

describe.each(["udp", "tcp"])("a node (%s)", (carrier) => {
  const addressesOf = (transport: Transport) =>
    transport.addresses().filter((address) => address.includes(`/${carrier}/`));

  it("can have 256 channels of one protocol on a connection, in each direction", async () => {
    const alice = await open();
    const bob = await open();
    const heardByAlice = hear(alice, CHANNELS_COUNT_MAX);
    const heardByBob = hear(bob, CHANNELS_COUNT_MAX);
    const openAll = async (from: Transport, to: Transport, channels: Channel[]) => {
      // Without addresses, no other connection can be opened.
      while (channels.length < CHANNELS_COUNT_MAX) channels.push(await from.open(to.self, PROTOCOL));
      await expect(from.open(to.self, PROTOCOL)).rejects.toMatchObject({
        code: "unavailable",
        message: "too many channels to the peer are open",
      });
      return channels;
    };
    const first = await alice.open(bob.self, PROTOCOL, { addresses: addressesOf(bob) });
    await expectHeard(await openAll(alice, bob, [first]), heardByBob);
    await expectHeard(await openAll(bob, alice, []), heardByAlice);
  });

  it("opens another connection for more channels, also all at once", async () => {
    const alice = await open();
    const bob = await open();
    const count = 2 * CHANNELS_COUNT_MAX + 1;
    const heard = hear(bob, count);
    const addresses = addressesOf(bob);
    const channels = await Promise.all(
      Array.from({ length: count }, async () => await alice.open(bob.self, PROTOCOL, { addresses })),
    );
    await expectHeard(channels, heard);
  });

  it("can open a new channel for each one that was closed", async () => {
    const alice = await open();
    const bob = await open();
    void hear(bob, Infinity);
    await alice.open(bob.self, PROTOCOL, { addresses: addressesOf(bob) });
    for (let count = 0; count < CHANNELS_COUNT_MAX; count++) {
      const channel = await alice.open(bob.self, PROTOCOL);
      await channel.close();
      for await (const _ of channel.frames);
    }
    expect((await alice.open(bob.self, PROTOCOL)).closed).toBe(false);
  });
});

it("a node reaches a peer while it waits for hundreds that do not respond", async () => {
  const alice = await open();
  const bob = await open();
  const heard = hear(bob, 1);
  const over = new AbortController();
  const silent = Array.from({ length: 600 }, async (_, index) => {
    // QUIC does not notice that nobody listens there.
    const addresses = [`/ip4/127.1.${index >> 8}.${index & 255}/udp/9/quic-v1`];
    const { publicKey } = signerFromSeed(seedOf(made++));
    await alice.open(publicKey, PROTOCOL, { addresses, signal: over.signal }).catch(() => undefined);
  });
  await expectHeard([await alice.open(bob.self, PROTOCOL, { addresses: bob.addresses() })], heard);
  over.abort();
  await Promise.all(silent);
});
