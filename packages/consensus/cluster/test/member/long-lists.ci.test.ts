/**
 * Range responses that are too large to buffer, so that members produce them while the client receives them.
 */
import { once } from "node:events";
import { connect, type ClientHttp2Session, type ClientHttp2Stream } from "node:http2";
import { etcdserverpb as pb } from "@lattice/etcd-proto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { put, range } from "../../../../../test/harness/clusters/requests.ts";
import { HELD_RANGE_BYTES, SHORT_RANGE_BYTES } from "../../src/limits.ts";

const KEY_COUNT = 100;
const VALUE = "v".repeat(HELD_RANGE_BYTES / 25);
const ALL = { rangeEnd: Buffer.from("list0") };
const keyAt = (index: number) => `list/${String(index).padStart(3, "0")}`;

/** A call that reads its answer only on request. */
class SlowCall {
  readonly #stream: ClientHttp2Stream;
  readonly #chunks: Buffer[] = [];
  status: string | undefined;

  constructor(session: ClientHttp2Session, request: object) {
    const headers = {
      ":method": "POST",
      ":path": "/etcdserverpb.KV/Range",
      "content-type": "application/grpc",
    };
    this.#stream = session.request(headers);
    this.#stream.on("trailers", (fields) => (this.status = String(fields["grpc-status"])));
    const message = pb.RangeRequest.toBinary(pb.RangeRequest.create(request));
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(message.length, 1);
    this.#stream.end(Buffer.concat([prefix, message]));
  }

  async begun(): Promise<void> {
    await once(this.#stream, "readable");
  }

  async rest(): Promise<pb.RangeResponse> {
    for await (const chunk of this.#stream) this.#chunks.push(chunk as Buffer);
    return pb.RangeResponse.fromBinary(Buffer.concat(this.#chunks).subarray(5));
  }
}

describe.each(["own", "native"] as const)("a long list, with the %s gRPC server", (frontKind) => {
  let cluster: LocalCluster;
  let seat: TestMember;
  let session: ClientHttp2Session;

  beforeAll(async () => {
    cluster = await LocalCluster.start(1, { frontKind });
    seat = cluster.all[0]!;
    session = connect(`http://${seat.endpoint}`);
    await once(session, "connect");
    // The client needs a large window too, so that one unread call does not block the others.
    session.setLocalWindowSize(16 << 20);
    for (let index = 0; index < KEY_COUNT; index++) await put(seat, keyAt(index), VALUE);
  });

  afterAll(async () => {
    session.destroy();
    await cluster[Symbol.asyncDispose]();
  });

  test("is consistent, whatever is written and compacted while the client receives it", async () => {
    const lists = [{}, { limit: 90n, sortTarget: 2, sortOrder: 2 }].map((more) => {
      return new SlowCall(session, { key: Buffer.from(keyAt(0)), ...ALL, ...more });
    });
    for (const list of lists) await list.begun();
    const before = (await range(seat, "none")).header!.revision;
    for (let index = 0; index < KEY_COUNT; index++) await put(seat, keyAt(index), "after");
    const { header } = await put(seat, "other", "1");
    await seat.client.ask(pb.KV, "Compact", { revision: header!.revision, physical: true });
    const [whole, some] = await Promise.all(lists.map((list) => list.rest()));
    expect(lists.map(({ status }) => status)).toEqual(["0", "0"]);
    const expected = Array.from({ length: KEY_COUNT }, (_, index) => keyAt(index));
    const keysOf = ({ kvs }: pb.RangeResponse) => kvs.map(({ key }) => Buffer.from(key).toString());
    expect(whole).toMatchObject({ header: { revision: before }, more: false, count: BigInt(KEY_COUNT) });
    expect(keysOf(whole!)).toEqual(expected);
    expect(whole!.kvs.every(({ value }) => Buffer.from(value).toString() === VALUE)).toBe(true);
    expect(some).toMatchObject({ more: true, count: BigInt(KEY_COUNT) });
    expect(keysOf(some!)).toEqual(expected.toReversed().slice(0, 90));
    for (let index = 0; index < KEY_COUNT; index++) await put(seat, keyAt(index), VALUE);
  });

  test("does not block other calls on its connection, and many are answered", async () => {
    const key = Buffer.from(keyAt(0));
    const lists = Array.from({ length: 20 }, () => new SlowCall(session, { key, ...ALL }));
    await lists[0]!.begun();
    for (let count = 0; count < 20; count++) {
      const small = new SlowCall(session, { key });
      expect((await small.rest()).kvs).toHaveLength(1);
      expect(small.status).toBe("0");
    }
    for (const list of lists) expect((await list.rest()).kvs).toHaveLength(KEY_COUNT);
  });

  test.each([SHORT_RANGE_BYTES - 100, SHORT_RANGE_BYTES, 1_400_000])(
    "does not affect a single value of %s bytes",
    async (length) => {
      const value = "x".repeat(length);
      await put(seat, "one", value);
      const call = new SlowCall(session, { key: Buffer.from("one") });
      const { kvs, count, more } = await call.rest();
      expect({ count, more, isSame: Buffer.from(kvs[0]!.value).toString() === value }).toEqual({
        count: 1n,
        more: false,
        isSame: true,
      });
    },
  );
});
