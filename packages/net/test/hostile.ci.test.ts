/**
 * Vitest fails the run on any unhandled rejection or uncaught exception.
 */
import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import { connect as connectSocket, createServer, type Socket } from "node:net";
import { once } from "node:events";
import { quic } from "@chainsafe/libp2p-quic";
import { generateKeyPair } from "@libp2p/crypto/keys";
import type { Stream } from "@libp2p/interface";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { multiaddr } from "@multiformats/multiaddr";
import { FRAME_BYTES_MAX } from "@lattice/model";
import { encodeFrame, openLibp2pTransport, type Channel, type Transport } from "@lattice/net";
import { codeOf } from "../../../test/harness/code-of.ts";
import { SEED } from "../../../test/harness/effort.ts";
import { seedOf } from "./seed-of.ts";
import { createLibp2p, type Libp2p } from "libp2p";
import { afterEach, describe, expect, it } from "vitest";

const garbage = (count: number): Uint8Array =>
  createHash("shake256", { outputLength: count }).update(`${SEED} ${count}`).digest();
const PROTOCOL = "/lattice/test/1";
const closers: (() => unknown)[] = [];
let made = 2000;

async function open(): Promise<Transport> {
  const transport = await openLibp2pTransport({
    seed: seedOf(made++),
    listen: [{ host: "127.0.0.1" }],
    dialsQuic: true,
  });
  closers.push(async () => await transport.close());
  return transport;
}

/** A libp2p node without our rules. */
async function stranger(type: "Ed25519" | "secp256k1" = "Ed25519"): Promise<Libp2p> {
  const node = await createLibp2p({
    privateKey: await (type === "Ed25519" ? generateKeyPair(type) : generateKeyPair(type)),
    addresses: { listen: [] },
    transports: [quic(), tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
  });
  closers.push(async () => await node.stop());
  return node;
}

function accept(transport: Transport): Promise<Channel> {
  const accepted = Promise.withResolvers<Channel>();
  transport.handle(PROTOCOL, accepted.resolve);
  return accepted.promise;
}

/** The node still serves others over both carriers. */
async function expectServes(transport: Transport): Promise<void> {
  for (const address of transport.addresses()) {
    const other = await open();
    const accepted = accept(transport);
    const near = await other.open(transport.self, PROTOCOL, { addresses: [address] });
    await near.send(new Uint8Array([1, 2, 3]));
    await near.close();
    const far = await accepted;
    expect(await readAll(far)).toEqual([new Uint8Array([1, 2, 3])]);
    await far.close();
  }
}

async function readAll(channel: Channel): Promise<Uint8Array[]> {
  const frames: Uint8Array[] = [];
  for await (const frame of channel.frames) frames.push(new Uint8Array(frame));
  return frames;
}

function portOf(transport: Transport, kind: "tcp" | "udp"): number {
  const address = transport.addresses().find((one) => one.includes(`/${kind}/`))!;
  return Number(/\/(?:udp|tcp)\/(\d+)/.exec(address)![1]);
}

afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

describe("a node keeps serving its peers", () => {
  it("despite garbage on its TCP port", async () => {
    const node = await open();
    const port = portOf(node, "tcp");
    const heads = [
      Buffer.from("GET / HTTP/1.1\r\nHost: x\r\n\r\n"),
      Buffer.from("\x13/multistream/1.0.0\n\x07/noise\n"),
      Buffer.from("\x13/multistream/1.0.0\n\x0d/yamux/1.0.0\n"),
      Buffer.alloc(0),
    ];
    for (let index = 0; index < 40; index++) {
      const socket = connectSocket(port, "127.0.0.1");
      socket.on("error", () => undefined);
      const gone = new Promise((resolve) => socket.once("close", resolve));
      await once(socket, "connect").catch(() => undefined);
      socket.write(heads[index % heads.length] ?? "");
      socket.write(garbage(2000));
      socket.resume();
      if (index % 3 === 0) socket.resetAndDestroy();
      else if (index % 3 === 1) socket.end();
      else socket.destroySoon();
      await gone;
    }
    await expectServes(node);
  });

  it("despite connections that send nothing", async () => {
    const node = await open();
    const sockets = Array.from({ length: 20 }, () => connectSocket(portOf(node, "tcp"), "127.0.0.1"));
    closers.push(() => sockets.forEach((socket) => socket.destroy()));
    await Promise.all(sockets.map(async (socket) => await once(socket, "connect")));
    await expectServes(node);
  });

  it("despite a flood of garbage datagrams", async () => {
    const node = await open();
    const port = portOf(node, "udp");
    const socket = createSocket("udp4");
    closers.push(() => socket.close());
    const send = async (datagram: Uint8Array): Promise<void> =>
      await new Promise((resolve) => socket.send(datagram, port, "127.0.0.1", () => resolve()));
    for (let index = 0; index < 3000; index++) {
      const datagram = garbage(1 + (index % 1400));
      // Half of them start like an Initial packet of QUIC version 1.
      if (index % 2 === 0 && datagram.length > 5) datagram.set([0xc0 | (index & 0x0f), 0, 0, 0, 1]);
      await send(datagram);
    }
    await expectServes(node);
  });

  it("and gives no channel to a peer whose key is not Ed25519", async () => {
    const node = await open();
    node.handle(PROTOCOL, () => expect.unreachable("a peer without an identity got a channel"));
    const peer = await stranger("secp256k1");
    for (const address of node.addresses()) {
      const stream = peer.dialProtocol(multiaddr(address), PROTOCOL);
      await expect(stream).rejects.toThrow();
    }
    await expectServes(node);
  });

  it.each(["udp", "tcp"] as const)(
    "and aborts only the channel that sends an invalid frame (%s)",
    async (kind) => {
      const node = await open();
      const address = multiaddr(node.addresses().find((one) => one.includes(`/${kind}/`)));
      const peer = await stranger();
      const good = encodeFrame(new Uint8Array([9]));
      const tooLarge = Buffer.alloc(1000, 0xff);
      const overByOne = Buffer.alloc(4);
      overByOne.writeUInt32BE(FRAME_BYTES_MAX + 1, 0);
      for (const bad of [tooLarge, overByOne, Buffer.alloc(4)]) {
        const accepted = accept(node);
        const stream = await peer.dialProtocol(address, PROTOCOL);
        stream.send(Buffer.concat([good, bad]));
        const channel = await accepted;
        // Frames before the invalid one may be dropped as well.
        expect((await readAll(channel)).length).toBeLessThanOrEqual(1);
        expect(channel.closed).toBe(true);
      }
      await expectServes(node);
    },
  );

  it.each(["udp", "tcp"] as const)(
    "and ends a channel that breaks in the middle of a frame (%s)",
    async (kind) => {
      const node = await open();
      const address = multiaddr(node.addresses().find((one) => one.includes(`/${kind}/`)));
      const part = Buffer.concat([
        encodeFrame(new Uint8Array([9])),
        encodeFrame(new Uint8Array(1000)).subarray(0, 500),
      ]);
      const cuts: ((stream: Stream, peer: Libp2p) => unknown)[] = [
        async (stream) => await stream.close(),
        (stream) => stream.abort(new Error("cut")),
        (_, peer) => peer.getConnections().forEach((connection) => connection.abort(new Error("cut"))),
      ];
      for (const cut of cuts) {
        const peer = await stranger();
        const accepted = accept(node);
        const stream = await peer.dialProtocol(address, PROTOCOL);
        stream.send(part);
        const frames = (await accepted).frames[Symbol.asyncIterator]();
        expect((await frames.next()).value).toEqual(new Uint8Array([9]));
        await cut(stream, peer);
        expect((await frames.next()).done).toBe(true);
      }
      await expectServes(node);
    },
  );

  it("and limits the channels that one peer can open", async () => {
    const node = await open();
    const channels: Channel[] = [];
    node.handle(PROTOCOL, (channel) => void channels.push(channel));
    const peer = await stranger();
    const connection = await peer.dial(multiaddr(node.addresses().at(-1)));
    for (let index = 0; index < 300; index++) {
      await connection.newStream(PROTOCOL, { maxOutboundStreams: 1000 }).catch(() => undefined);
    }
    expect(channels.length).toBe(256);
    await expectServes(node);
  });
});

describe("a broken network", () => {
  it("closes both ends of a TCP connection that breaks during a transfer", async () => {
    const a = await open();
    const b = await open();
    const sockets: Socket[] = [];
    const proxy = createServer((inner) => {
      const outer = connectSocket(portOf(b, "tcp"), "127.0.0.1");
      for (const socket of [inner, outer]) socket.on("error", () => undefined);
      sockets.push(inner, outer);
      inner.pipe(outer).pipe(inner);
    });
    closers.push(() => proxy.close());
    proxy.listen(0, "127.0.0.1");
    await once(proxy, "listening");
    const { port } = proxy.address() as { port: number };

    const accepted = accept(b);
    const near = await a.open(b.self, PROTOCOL, { addresses: [`/ip4/127.0.0.1/tcp/${port}`] });
    const far = await accepted;
    const sending = (async () => {
      for (;;) await near.send(new Uint8Array(100_000));
    })();
    sending.catch(() => undefined);
    const atNear = readAll(near);
    const frames = far.frames[Symbol.asyncIterator]();
    await frames.next();
    for (const socket of sockets) socket.resetAndDestroy();
    for (let result = await frames.next(); result.done !== true;) result = await frames.next();
    expect(await codeOf(sending)).toBe("closed");
    expect(await atNear).toEqual([]);
    await far.close();
    expect([near.closed, far.closed]).toEqual([true, true]);
    // The next channel needs a new connection.
    const again = await a.open(b.self, PROTOCOL, { addresses: b.addresses() });
    expect(again.closed).toBe(false);
  });
});

it("an observer of a connection sees neither the protocol nor a frame", async () => {
  const near = await open();
  const far = await open();
  const port = Number(/\/tcp\/(\d+)/.exec(far.addresses().join())![1]);
  const seen: Buffer[] = [];
  const observer = createServer((socket) => {
    const onward = connectSocket(port, "127.0.0.1");
    for (const each of [socket, onward])
      each.on("data", (bytes: Buffer) => seen.push(bytes)).on("error", () => undefined);
    socket.pipe(onward).pipe(socket);
  }).listen(0, "127.0.0.1");
  closers.push(() => observer.close());
  await once(observer, "listening");
  const accepted = accept(far);
  const addresses = [`/ip4/127.0.0.1/tcp/${(observer.address() as { port: number }).port}`];
  await (await near.open(far.self, PROTOCOL, { addresses })).send(Buffer.from("a secret frame"));
  const { value } = await (await accepted).frames[Symbol.asyncIterator]().next();
  const all = Buffer.concat(seen);
  expect([Buffer.from(value).toString(), all.includes("/noise")]).toEqual(["a secret frame", true]);
  expect([all.includes("a secret frame"), all.includes(PROTOCOL)]).toEqual([false, false]);
});
