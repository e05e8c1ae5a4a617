import { kvstoreV1 } from "@lattice/kvstore";
import { LongType, MessageType, RepeatType, ScalarType } from "@protobuf-ts/runtime";
import fc from "fast-check";
import { expect, it } from "vitest";
import { encodeMessage } from "../src/base/encode-message.ts";
import { decodeMessage } from "../src/state/decode-ops.ts";

const SIGNED = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n);
const VALUES = {
  DOUBLE: fc.double(),
  FLOAT: fc.float(),
  INT64: SIGNED,
  SINT64: SIGNED,
  SFIXED64: SIGNED,
  UINT64: fc.oneof(fc.bigInt(0n, 2n ** 64n - 1n), fc.maxSafeNat()),
  INT32: fc.integer(),
  SINT32: fc.integer(),
  UINT32: fc.nat(2 ** 32 - 1),
  FIXED32: fc.nat(),
  BOOL: fc.boolean(),
  STRING: fc.oneof(fc.string(), fc.string({ maxLength: 600, size: "max" }), fc.string({ unit: "binary" })),
  BYTES: fc.uint8Array({ maxLength: 200, size: "max" }),
};

const Every: MessageType<Record<string, unknown>> = new MessageType("Every", [
  ...Object.keys(VALUES).map((name, at) => ({
    ...{ no: at + 1, name, localName: name, kind: "scalar" as const },
    ...{ T: ScalarType[name as keyof typeof VALUES], L: LongType.BIGINT },
  })),
  { no: 20, name: "packed", kind: "scalar", T: ScalarType.SINT32, repeat: RepeatType.PACKED },
  { no: 3000, name: "nested", kind: "message", T: () => Every, repeat: RepeatType.UNPACKED },
]);

function anyMessage(depth: number): fc.Arbitrary<Record<string, unknown>> {
  const nested = depth === 0 ? fc.constant([]) : fc.array(anyMessage(depth - 1), { maxLength: 2 });
  return fc.record({ ...VALUES, packed: fc.array(fc.integer()), nested });
}

it("every type of field is encoded as protobuf-ts encodes it", () => {
  fc.assert(
    fc.property(anyMessage(2), (message) => {
      expect(encodeMessage(Every, message)).toEqual(Every.toBinary(message));
    }),
  );
});

it("a short text is decoded or refused as protobuf-ts does it", () => {
  const tag = Every.toBinary(Every.create({ STRING: "a" }))[0]!;
  const texts = [
    [],
    [0, 0x7f],
    [97, 0xc3, 0xa9],
    [97, 0x80],
    Array<number>(12).fill(97),
    Array<number>(13).fill(97),
  ];
  for (const text of texts) {
    const whole = Uint8Array.of(tag, text.length, ...text, 9 << 3, 1);
    for (let end = 0; end <= whole.length; end++) {
      const bytes = whole.subarray(0, end);
      const decoded = decodeMessage(Every, bytes);
      if (decoded === undefined) expect(() => Every.fromBinary(bytes)).toThrow(/EOF|valid/);
      else expect(decoded).toEqual(Every.fromBinary(bytes));
    }
  }
});

it("a nested message is right at each size where its length takes another byte", () => {
  for (const edge of [2 ** 7, 2 ** 14, 2 ** 21])
    for (let length = edge - 6; length <= edge; length++) {
      const op = { writes: [{ key: new Uint8Array(length).fill(9), supersedes: [] }] };
      expect(encodeMessage(kvstoreV1.KvOp, op)).toEqual(kvstoreV1.KvOp.toBinary(op));
    }
});

it("an invalid message leaves nothing behind in the next one", () => {
  const invalid = Every.create({ BOOL: true, nested: [{ UINT32: -1 }] });
  expect(() => encodeMessage(Every, invalid)).toThrow("invalid uint 32");
  expect(encodeMessage(Every, Every.create({ UINT32: 1 }))).toEqual(Uint8Array.of(9 << 3, 1));
});
