import { BinaryReader, BinaryWriter, MessageType, ScalarType, WireType } from "@protobuf-ts/runtime";
import { expect, test } from "vitest";
import { isTooDeep } from "../../src/state/is-too-deep.ts";
import { decodeMessage } from "../../src/state/decode-ops.ts";

const tree: MessageType<object> = new MessageType("test.Tree", [
  { no: 1, name: "child", kind: "message", T: () => tree },
  { no: 2, name: "text", kind: "scalar", T: ScalarType.STRING },
]);

/** A tree with one child at each level, and a long text in the last. */
function treeOf(levels: number): Uint8Array {
  const writer = new BinaryWriter();
  for (let level = 1; level < levels; level++) writer.tag(1, WireType.LengthDelimited).fork();
  writer.tag(2, WireType.LengthDelimited).string("x".repeat(20_000));
  for (let level = 1; level < levels; level++) writer.join();
  return writer.finish();
}

test("a recursive payload is undecodable past 5,000 levels, whatever the stack", () => {
  expect(decodeMessage(tree, treeOf(100))).toBeDefined();
  expect(isTooDeep(tree, treeOf(5000), (bytes) => new BinaryReader(bytes))).toBe(false);
  expect(decodeMessage(tree, treeOf(5001))).toBeUndefined();
});

test("a full stack does not make a payload undecodable", () => {
  const descend = (): object => ({ ...descend() });
  const overflowing: typeof tree = Object.create(tree, { internalBinaryRead: { value: descend } });
  expect(() => decodeMessage(overflowing, treeOf(2))).toThrow(RangeError);
});
