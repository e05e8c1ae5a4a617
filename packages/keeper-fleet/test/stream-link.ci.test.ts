import { once } from "node:events";
import { connect, constants, createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { signerFromSeed } from "@lattice/model";
import { expect, it, onTestFinished } from "vitest";
import { StreamLink } from "../src/routing/stream-link.ts";

const peer = signerFromSeed(new Uint8Array(32)).publicKey;

// Node cancels each stream in this way when the socket closes. If the reset is left out and the stream has unsent data,
// Node loops and fills the memory. This stream has none, so the test fails without doing that.
it("lets Node reset a stream that it cancels", async () => {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const session = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => {
    session.destroy();
    server.close();
  });
  const near = session.request({ ":method": "POST" });
  const link = new StreamLink(near, { peer, outbound: true });
  const [far] = (await once(server, "stream")) as [ServerHttp2Stream];

  near.close(constants.NGHTTP2_CANCEL);

  // The reset is on its way before the second ping.
  const ping = () => new Promise((resolve) => session.ping(resolve));
  await ping();
  await ping();
  expect([link.closed, far.rstCode]).toEqual([true, constants.NGHTTP2_CANCEL]);
});
