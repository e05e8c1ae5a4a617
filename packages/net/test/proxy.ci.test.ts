/** Dials of `wss://` addresses that must fail. keeper-proxy-document.ci.test.ts has a real proxy. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer, type Server } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { webRtcCertificate } from "../src/browsers/certificates.ts";
import { openLibp2pTransport, parseAnnounced, type OpenOptions } from "../src/index.ts";
import { seedOf } from "./seed-of.ts";

async function startSelfSigned(): Promise<{ server: Server; addresses: string[] }> {
  const { pem, privateKey } = webRtcCertificate(seedOf(1));
  const server = createServer({ cert: pem, key: privateKey }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return { server, addresses: parseAnnounced(`wss://localhost:${(server.address() as AddressInfo).port}`) };
}

async function dial(options: OpenOptions): Promise<void> {
  await using node = await openLibp2pTransport({ seed: seedOf(2), listen: [] });
  await using peer = await openLibp2pTransport({ seed: seedOf(3), listen: [] });
  await node.open(peer.self, "/test/1", options);
}

test("says why a certificate is not trusted, and what to do", async () => {
  const { addresses } = await startSelfSigned();
  await expect(dial({ addresses })).rejects.toThrow(/not trusted: \w+_SELF_SIGNED_CERT.*NODE_EXTRA_CA_CERTS/);
});

test.each(["public", "private"] as const)("does not follow a %s name to this machine", async (nameScope) => {
  const { server, addresses } = await startSelfSigned();
  let connectionCount = 0;
  server.on("connection", () => connectionCount++);
  await expect(dial({ addresses, nameScope })).rejects.toMatchObject({
    attempts: [{ failure: "not-allowed" }],
  });
  expect(connectionCount).toBe(0);
});
