import { LatticeError } from "@lattice/model";
import { openLibp2pTransport, type Channel, type Transport } from "@lattice/net";
import { expect, it, onTestFinished } from "vitest";
import { seedOf } from "./seed-of.ts";

const SECRET = Buffer.from("only for the two ends ".repeat(40_000));

async function open(number: number): Promise<Transport> {
  const transport = await openLibp2pTransport({
    seed: seedOf(7000 + number),
    listen: [{ host: "127.0.0.1" }],
  });
  onTestFinished(() => transport.close());
  return transport;
}

async function pass(from: Channel, to: Channel, see = (_: Uint8Array) => {}): Promise<void> {
  for await (const frame of from.frames) {
    see(frame);
    await to.send(frame);
  }
  await to.close();
}

/** The relay leads every tunnel to Bob, who sends everything back. */
async function throughRelay(see?: (frame: Uint8Array) => void) {
  const [alice, relay, bob] = await Promise.all([open(1), open(2), open(3)]);
  bob.handle("/tunnel", (carrier) => bob.traversal!.acceptTunnel(carrier));
  bob.handle("/echo", (channel) => void pass(channel, channel).catch(() => {}));
  relay.handle("/relay", (near) => {
    void relay
      .open(bob.self, "/tunnel", { addresses: bob.addresses() })
      .then((far) => Promise.allSettled([pass(near, far, see), pass(far, near, see)]));
  });
  const tunnels = [
    { relay: relay.self, open: () => alice.open(relay.self, "/relay", { addresses: relay.addresses() }) },
  ];
  return { alice, relay, bob, tunnels };
}

it("a tunnel carries more than any window, and the relay cannot read it", async () => {
  const seen: Uint8Array[] = [];
  const { alice, relay, bob, tunnels } = await throughRelay((frame) => seen.push(frame));
  const channel = await alice.open(bob.self, "/echo", { tunnels });
  expect(channel.route).toEqual({ kind: "relayed", relay: relay.self });
  const sending = (async () => {
    for (let count = 0; count < 8; count++) await channel.send(SECRET);
    await channel.close();
  })();
  let count = 0;
  for await (const frame of channel.frames) count += Number(SECRET.equals(frame));
  await sending;
  expect(count).toBe(8);
  expect(Buffer.concat(seen).length).toBeGreaterThan(16 * SECRET.length);
  expect(Buffer.concat(seen).includes("two ends")).toBe(false);
  await expect(alice.open(bob.self, "/echo", { isDirect: true })).rejects.toThrow("no address is known");
});

it("small frames in a tunnel share their window updates", async () => {
  let seenCount = 0;
  const { alice, bob, tunnels } = await throughRelay(() => seenCount++);
  const channel = await alice.open(bob.self, "/echo", { tunnels });
  const echoes = channel.frames[Symbol.asyncIterator]();
  // Together they are larger than the first window.
  const count = 600;
  for (let at = 0; at < count; at++) {
    await channel.send(SECRET.subarray(0, 500));
    await echoes.next();
  }
  expect(seenCount / count).toBeLessThan(2.3);
});

it("a relay that changes a byte only breaks the tunnel", async () => {
  const { alice, bob, tunnels } = await throughRelay((frame) => frame.length > 10_000 && (frame[5000]! ^= 1));
  const channel = await alice.open(bob.self, "/echo", { tunnels });
  await channel.send(SECRET).catch(() => {});
  expect((await channel.frames[Symbol.asyncIterator]().next()).done).toBe(true);
});

it("a relay cannot lead a tunnel to another node", async () => {
  const { alice, relay, tunnels } = await throughRelay();
  await expect(alice.open((await open(4)).self, "/echo", { tunnels })).rejects.toMatchObject({
    attempts: [{ way: relay.self, failure: "broken" }],
  });
});

it("a used-up quota is told apart from other refusals of a relay", async () => {
  const [alice, relay, bob] = await Promise.all([open(1), open(2), open(3)]);
  const dial = (details: Record<string, string>) => {
    const refuse = () => Promise.reject(new LatticeError("unavailable", "it refuses", { details }));
    return alice.open(bob.self, "/echo", { tunnels: [{ relay: relay.self, open: refuse }] });
  };
  await expect(dial({ limit: "quota" })).rejects.toMatchObject({ attempts: [{ failure: "relay-quota" }] });
  await expect(dial({})).rejects.toMatchObject({ attempts: [{ failure: "refused" }] });
});
