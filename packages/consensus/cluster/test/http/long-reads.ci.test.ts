/** All ways to read a long list share the slots of their connection. */
import { once } from "node:events";
import { connect, type ClientHttp2Stream } from "node:http2";
import { text } from "node:stream/consumers";
import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, onTestFinished, test } from "vitest";
import { startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { base64 } from "./http-client.ts";

const SLOT_COUNT = 16;
const { KV, RangeRequest } = etcdserverpb;
const range = RangeRequest.toBinary(RangeRequest.create({ key: utf8("k"), rangeEnd: utf8("l") }));

test.each([
  {
    path: "/v3/kv/range",
    type: "application/json",
    body: JSON.stringify({ key: base64("k"), range_end: base64("l") }),
  },
  {
    path: "/etcdserverpb.KV/RangeStream",
    type: "application/grpc",
    body: Buffer.of(0, 0, 0, 0, range.length, ...range),
  },
])("a long answer of $path waits for a free slot", async ({ path, type, body }) => {
  await using one = await startOneMember();
  for (let at = 0; at < 10; at++)
    await one.client.ask(KV, "Put", { key: utf8(`k${at}`), value: new Uint8Array(100_000) });
  const session = connect(`http://${one.endpoint}`).on("error", () => {});
  onTestFinished(() => session.destroy());
  const post = (to: string, contentType: string, bytes: string | Buffer): ClientHttp2Stream =>
    session
      .request({ ":method": "POST", ":path": to, "content-type": contentType, te: "trailers" })
      .on("error", () => {})
      .end(bytes);
  const unread = Array.from({ length: SLOT_COUNT }, () => post(path, type, body));
  await Promise.all(unread.map((stream) => once(stream, "response")));
  let hasBegun = false;
  const begun = once(post(path, type, body), "response").then(() => (hasBegun = true));
  for (let at = 0; at < 30; at++)
    expect(await text(post("/v3/kv/range", "application/json", `{"key":"${base64("none")}"}`))).toContain(
      "header",
    );
  expect(hasBegun).toBe(false);
  unread[0]!.destroy();
  await begun;
  session.destroy();
});
