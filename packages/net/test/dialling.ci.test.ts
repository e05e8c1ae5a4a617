/** How soon a node knows whether a peer is reachable, and how long it waits for a slow one. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { openLibp2pTransport, type Transport } from "@lattice/net";
import { afterEach, expect, it } from "vitest";
import { seedOf } from "./seed-of.ts";

const PROTOCOL = "/lattice/test/1";
const closers: (() => unknown)[] = [];
let made = 4000;

async function open(options: { dialTimeoutMs?: number } = {}): Promise<Transport> {
  const listen = [{ host: "127.0.0.1" }];
  const transport = await openLibp2pTransport({ seed: seedOf(made++), listen, dialsQuic: true, ...options });
  closers.push(async () => await transport.close());
  return transport;
}

function portOf(transport: Transport, kind: "tcp" | "udp"): number {
  const address = transport.addresses().find((one) => one.includes(`/${kind}/`))!;
  return Number(/\/(?:udp|tcp)\/(\d+)/.exec(address)![1]);
}

afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

it("a peer that is not running is reported as unreachable without waiting for QUIC", async () => {
  const alice = await open();
  const bob = await open();
  const addresses = bob.addresses();
  await bob.close();
  const error = await alice.open(bob.self, PROTOCOL, { addresses }).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({
    code: "unavailable",
    attempts: addresses.map((way) => ({ way, failure: "refused" })),
  });
});

it("a QUIC handshake that never finishes does not block others", async () => {
  const bob = await open();
  bob.handle(PROTOCOL, () => undefined);
  // Forwards everything to bob, but nothing back.
  const near = createSocket("udp4");
  const far = createSocket("udp4");
  closers.push(() => [near, far].forEach((socket) => socket.close()));
  near.bind(0, "127.0.0.1");
  await once(near, "listening");
  const passedOn = once(near, "message").then(
    async ([datagram]) =>
      await new Promise((resolve) => far.send(datagram as Buffer, portOf(bob, "udp"), "127.0.0.1", resolve)),
  );
  const stuck = await open();
  const over = new AbortController();
  const opening = stuck.open(bob.self, PROTOCOL, {
    addresses: [`/ip4/127.0.0.1/udp/${near.address().port}/quic-v1`],
    signal: over.signal,
  });
  opening.catch(() => undefined);
  await passedOn;
  const alice = await open();
  const addresses = bob.addresses().filter((one) => one.includes("/udp/"));
  expect((await alice.open(bob.self, PROTOCOL, { addresses })).closed).toBe(false);
  over.abort();
});

it("a slow peer gets more time than a silent one", async () => {
  const dialTimeoutMs = 1000;
  const alice = await open({ dialTimeoutMs });
  const bob = await open();
  bob.handle(PROTOCOL, () => undefined);
  const server = await slowServer({ port: portOf(bob, "tcp"), delayMs: 1.5 * dialTimeoutMs });
  const { port } = server.address() as { port: number };
  const channel = await alice.open(bob.self, PROTOCOL, { addresses: [`/ip4/127.0.0.1/tcp/${port}`] });
  expect(channel.closed).toBe(false);
});

/**
 * A proxy that accepts connections immediately, as the system does for a busy program, but forwards them only
 * later.
 */
async function slowServer({ port, delayMs }: { port: number; delayMs: number }): Promise<Server> {
  const sockets: Socket[] = [];
  const server = createServer((inner) => {
    sockets.push(inner);
    setTimeout(() => {
      const outer = connect(port, "127.0.0.1");
      sockets.push(outer);
      for (const socket of [inner, outer]) socket.on("error", () => undefined);
      inner.pipe(outer).pipe(inner);
    }, delayMs);
  });
  closers.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return server;
}
