/** Node has a WebSocket client, so the transport of a page runs here too. test/web has the other carriers. */
import { once } from "node:events";
import { connect } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { openBrowserTransport } from "../src/browser.ts";
import { isForBrowsers, openLibp2pTransport, type Channel, type Transport } from "../src/index.ts";
import { UNUPGRADED_PER_HOST_MAX } from "../src/limits.ts";
import { seedOf } from "./seed-of.ts";

const ECHO = "/test/echo/1";

async function echo(channel: Channel): Promise<void> {
  for await (const frame of channel.frames) await channel.send(frame);
  await channel.close();
}

async function openPair(): Promise<{ node: Transport; page: Transport; addresses: readonly string[] }> {
  const node = await openLibp2pTransport({
    seed: seedOf(1),
    listen: [{ host: "127.0.0.1" }],
    browsers: { carriers: ["websocket"] },
  });
  const page = await openBrowserTransport({ seed: seedOf(2) });
  onTestFinished(async () => void (await Promise.all([page.close(), node.close()])));
  for (const each of [node, page]) each.handle(ECHO, (channel) => void echo(channel).catch(() => undefined));
  return { node, page, addresses: node.addresses() };
}

async function echoedBytes(channel: Channel, count: number): Promise<number> {
  const sent = (async () => {
    for (let at = 0; at < count; at++) await channel.send(new Uint8Array(100_000));
    await channel.close();
  })();
  let bytes = 0;
  for await (const frame of channel.frames) bytes += frame.length;
  await sent;
  return bytes;
}

describe("a page over WebSocket", () => {
  test("has channels in both directions on the connection that it dialled", async () => {
    const { node, page, addresses } = await openPair();
    const out = await page.open(node.self, ECHO, { addresses });
    expect(out.route).toEqual({ kind: "direct", address: addresses.find(isForBrowsers), scope: "machine" });
    const back = await node.open(page.self, ECHO);
    // It may have come through a reverse proxy.
    expect(back.route).toMatchObject({ kind: "direct", scope: "public" });
    expect(await Promise.all([echoedBytes(out, 30), echoedBytes(back, 30)])).toEqual([3e6, 3e6]);
  });

  test("says what to do if the node does not listen for pages", async () => {
    const { node, page, addresses } = await openPair();
    const forNodes = addresses.filter((address) => !isForBrowsers(address));
    await expect(page.open(node.self, ECHO, { addresses: forNodes })).rejects.toThrow(
      "let the node listen for pages",
    );
  });

  test("other nodes do not dial the addresses for pages", async () => {
    const { node, addresses } = await openPair();
    await using other = await openLibp2pTransport({ seed: seedOf(3), listen: [] });
    const opening = other.open(node.self, ECHO, { addresses: addresses.filter(isForBrowsers) });
    await expect(opening).rejects.toMatchObject({ code: "unavailable", attempts: [{ failure: "invalid" }] });
  });
});

test("silent connections of one host cannot fill the port", async () => {
  const { node, page, addresses } = await openPair();
  const port = Number(/\/tcp\/(\d+)/.exec(addresses.find(isForBrowsers)!)![1]);
  const silent = () => connect({ host: "127.0.0.1", port, localAddress: "127.0.0.2" }).on("error", () => {});
  const sockets = Array.from({ length: UNUPGRADED_PER_HOST_MAX + 1 }, silent);
  await Promise.any(sockets.map((socket) => once(socket.resume(), "close")));
  expect(await echoedBytes(await page.open(node.self, ECHO, { addresses }), 1)).toBe(100_000);
  expect(sockets.filter(({ destroyed }) => destroyed)).toHaveLength(1);
  for (const socket of sockets) socket.destroy();
});
