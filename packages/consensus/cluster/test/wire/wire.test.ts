import { etcdserverpb, mvccpb } from "@lattice/etcd-proto";
import fc from "fast-check";
import { expect, test } from "vitest";
import { decodePut, decodeRange, decodeTxn } from "../../src/wire/decode-request.ts";
import { HeaderWriter } from "../../src/wire/header-writer.ts";
import { encodePutsResponse } from "../../src/wire/puts-response.ts";
import { encodeRangeResponse } from "../../src/wire/range-response.ts";

const { PutRequest, RangeRequest, RangeResponse, TxnRequest, TxnResponse } = etcdserverpb;

const bytes = fc.uint8Array({ maxLength: 300 });
const int64 = fc.oneof(
  fc.constant(0n),
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  fc.bigInt({ min: 0n, max: 2n ** 20n }),
);
const put = fc.record({
  key: bytes,
  value: bytes,
  lease: int64,
  prevKv: fc.boolean(),
  ignoreValue: fc.boolean(),
  ignoreLease: fc.boolean(),
});
const range = fc.record({
  key: bytes,
  rangeEnd: bytes,
  limit: int64,
  revision: int64,
  sortOrder: fc.integer({ min: 0, max: 5 }),
  sortTarget: fc.integer({ min: 0, max: 5 }),
  serializable: fc.boolean(),
  keysOnly: fc.boolean(),
  countOnly: fc.boolean(),
  minModRevision: int64,
  maxModRevision: int64,
  minCreateRevision: int64,
  maxCreateRevision: int64,
});

/** Keys are short, so that changed bytes often hit tags and lengths. */
const key = fc.uint8Array({ maxLength: 3 });
const revision = fc.bigInt({ min: 0n, max: 2n ** 20n });
const compare = fc.record({
  result: fc.nat({ max: 3 }),
  target: fc.nat({ max: 4 }),
  key,
  targetUnion: fc.oneof(
    revision.map((version) => ({ oneofKind: "version", version })),
    revision.map((createRevision) => ({ oneofKind: "createRevision", createRevision })),
    int64.map((modRevision) => ({ oneofKind: "modRevision", modRevision })),
    key.map((value) => ({ oneofKind: "value", value })),
  ),
  rangeEnd: fc.constant(new Uint8Array()),
});
const operation = fc.oneof(
  {
    weight: 4,
    arbitrary: key.map((key) => ({
      oneofKind: "requestPut",
      requestPut: PutRequest.create({ key, value: key }),
    })),
  },
  {
    weight: 4,
    arbitrary: key.map((key) => ({ oneofKind: "requestRange", requestRange: RangeRequest.create({ key }) })),
  },
  put.map((requestPut) => ({ oneofKind: "requestPut", requestPut })),
  fc.constantFrom({ oneofKind: "requestTxn", requestTxn: TxnRequest.create() }, { oneofKind: undefined }),
);
const operations = fc.array(fc.record({ request: operation }), { maxLength: 2 });
const txn = fc.record({
  compare: fc.array(compare, { maxLength: 2 }),
  success: operations,
  failure: operations,
});

function outcome(decode: () => object): unknown {
  try {
    return plain(decode());
  } catch {
    return "refused";
  }
}

function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each)]));
}

test("handwritten decoders give the same result as the generated code for any bytes", () => {
  const types = [
    { type: PutRequest, decode: decodePut, message: put },
    { type: RangeRequest, decode: decodeRange, message: range },
    { type: TxnRequest, decode: decodeTxn, message: txn },
  ] as const;
  for (const { type, decode, message } of types) {
    const encoded = message.map((each) => type.toBinary(each as never));
    const changed = fc
      .tuple(
        encoded,
        fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { maxLength: 3 }),
        fc.nat({ max: 20 }),
      )
      .map(([whole, flips, cut]) => {
        const copy = Uint8Array.from(
          whole.subarray(0, Math.max(0, whole.length - (cut > 15 ? cut - 15 : 0))),
        );
        for (const [at, byte] of flips) if (copy.length > 0) copy[at % copy.length] = byte;
        return copy;
      });
    for (const arbitrary of [encoded, changed, bytes]) {
      fc.assert(
        fc.property(arbitrary, (one) => {
          expect(outcome(() => decode(one))).toEqual(outcome(() => type.fromBinary(one)));
        }),
        { numRuns: 500 },
      );
    }
  }
});

const number = fc.oneof(fc.nat({ max: 300 }), fc.nat({ max: Number.MAX_SAFE_INTEGER }));

test("handwritten encoders write the same bytes as the generated code", () => {
  fc.assert(
    fc.property(
      fc.record({
        clusterId: fc.integer({ min: 1, max: 2 ** 48 - 1 }),
        memberId: fc.integer({ min: 1, max: 2 ** 48 - 1 }),
      }),
      fc.array(fc.tuple(number, number), { minLength: 1, maxLength: 5 }),
      fc.array(bytes, { maxLength: 3 }),
      fc.boolean(),
      fc.nat(),
      (who, places, keys, more, count) => {
        const writer = new HeaderWriter(who);
        for (const [revision, term] of places) {
          const kvs = keys.map((key) => mvccpb.KeyValue.create({ key, value: key, version: 1n }));
          const result = {
            revision,
            fields: kvs.map((kv) => RangeResponse.toBinary(RangeResponse.create({ kvs: [kv] }))),
            more,
            count,
          };
          const whole = RangeResponse.create({
            header: writer.message(revision, term),
            kvs,
            more,
            count: BigInt(count),
          });
          const encoded = encodeRangeResponse(writer.field(revision, term), result);
          expect(Buffer.compare(encoded, RangeResponse.toBinary(whole))).toBe(0);
        }
      },
    ),
  );
});

test("the response to a transaction of puts has the bytes of the generated code, and others are left to that", () => {
  const writer = new HeaderWriter({ clusterId: 1, memberId: 2 });
  const putAt = (at: number, prevKv?: mvccpb.KeyValue): etcdserverpb.ResponseOp => {
    const responsePut = etcdserverpb.PutResponse.create({
      header: { revision: BigInt(at) },
      ...(prevKv && { prevKv }),
    });
    return { response: { oneofKind: "responsePut", responsePut } };
  };
  fc.assert(
    fc.property(fc.boolean(), fc.array(number.filter(Boolean), { maxLength: 3 }), (succeeded, revisions) => {
      const whole = { header: writer.message(7, 3), succeeded, responses: revisions.map((at) => putAt(at)) };
      expect(encodePutsResponse(writer.field(7, 3), whole)).toEqual(Buffer.from(TxnResponse.toBinary(whole)));
    }),
  );
  const read = { response: { oneofKind: "responseRange" as const, responseRange: RangeResponse.create() } };
  for (const other of [putAt(7, mvccpb.KeyValue.create()), read])
    expect(
      encodePutsResponse(writer.field(7, 3), { succeeded: true, responses: [putAt(7), other] }),
    ).toBeUndefined();
});
