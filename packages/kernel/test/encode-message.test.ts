import { kvstoreV1 } from "@lattice/kvstore";
import fc from "fast-check";
import { expect, it } from "vitest";
import { encodeMessage } from "../src/encode-message.ts";

it("a message is encoded as protobuf-ts encodes it", () => {
  const bytes = fc.uint8Array({ maxLength: 200, size: "max" });
  const write = fc.record({ key: bytes, value: bytes, supersedes: fc.array(bytes, { maxLength: 2 }) });
  fc.assert(
    fc.property(fc.record({ writes: fc.array(write) }), (op) => {
      expect(encodeMessage(kvstoreV1.KvOp, op)).toEqual(kvstoreV1.KvOp.toBinary(op));
    }),
    { numRuns: 30 },
  );
});
