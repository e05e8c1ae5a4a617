import { MessageType, ScalarType } from "@protobuf-ts/runtime";
import { expect, it } from "vitest";
import { binaryExcess, jsonExcess, messageFromJson } from "../src/index.ts";

const Tree: MessageType<object> = new MessageType<object>("test.Tree", [
  { no: 1, name: "children", kind: "message", repeat: 2, T: () => Tree },
  { no: 2, name: "weights", kind: "scalar", repeat: 1, T: ScalarType.FLOAT },
  { no: 3, name: "by_name", kind: "map", K: ScalarType.STRING, V: { kind: "message", T: () => Tree } },
  { no: 4, name: "big_sums", kind: "scalar", repeat: 1, T: ScalarType.INT64 },
  { no: 5, name: "text", kind: "scalar", T: ScalarType.STRING },
]);

const encoded = (tree: object): Uint8Array => Tree.toBinary(Tree.create(tree));
const chain = (depth: number): object => (depth === 0 ? {} : { children: [chain(depth - 1)] });

it("a message may have 65,536 elements", () => {
  const children = (count: number): Uint8Array => Buffer.alloc(2 * count, Uint8Array.of(0x0a, 0));
  expect(binaryExcess(Tree, children(65_536))).toBeUndefined();
  expect(binaryExcess(Tree, children(65_537))).toBe("more than 65536 elements");
});

it("a message may have four numbers for each allowed element", () => {
  const weights = (length: number): Uint8Array => encoded({ weights: Array.from({ length }, () => 0.5) });
  expect(binaryExcess(Tree, weights(40), 10)).toBeUndefined();
  expect(binaryExcess(Tree, weights(41), 10)).toBe("more than 40 fields and numbers");
});

it("a list of numbers with a negative length cannot hide the elements after it", () => {
  const list = Uint8Array.of(0x12, 0xff, 0xff, 0xff, 0xff, 0x0f);
  const bytes = Buffer.concat([list, encoded({ children: Array.from({ length: 11 }, () => ({})) })]);
  expect(binaryExcess(Tree, bytes, 10)).toBe("more than 40 fields and numbers");
});

it("a message may have 512 levels in either encoding", () => {
  expect(binaryExcess(Tree, encoded(chain(512)))).toBeUndefined();
  expect(binaryExcess(Tree, encoded(chain(513)))).toBe("more than 512 levels");
  expect(jsonExcess("[".repeat(512))).toBeUndefined();
  expect(jsonExcess("[".repeat(513))).toBe("more than 512 levels");
});

it("the values of a map are counted", () => {
  const bytes = encoded({ byName: { a: { children: [{}, {}] } } });
  expect(binaryExcess(Tree, bytes, 4)).toBeUndefined();
  expect(binaryExcess(Tree, bytes, 3)).toBe("more than 3 elements");
});

it("a long number is refused at any depth and under either name, and a long text is not", () => {
  const digits = "0".repeat(101);
  const options = { ignoreUnknownFields: false };
  expect(messageFromJson(Tree, { text: digits }, options)).toMatchObject({ text: digits });
  for (const name of ["big_sums", "bigSums"]) {
    const json = { children: [{ byName: { a: { [name]: [digits] } } }] };
    expect(() => messageFromJson(Tree, json, options)).toThrow(`"${name}" has more than 100 characters`);
  }
});
