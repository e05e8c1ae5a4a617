/** The scans that run before a decoder must see what the decoder would create. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { etcdserverpb } from "../../packages/consensus/etcd-proto/src/index.ts";
import { binaryExcess, daemon, descriptor, jsonExcess } from "../../packages/proto/src/index.ts";
import type { StoreType } from "../../packages/store/src/index.ts";
import { anyMessage, fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/index.ts";

type Type = StoreType["payload"];
type Message = Record<string | symbol, unknown>;

const UNKNOWN_FIELDS = Symbol.for("protobuf-ts/unknown");
const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);
const isText = (value: unknown): boolean => typeof value === "string" || value instanceof Uint8Array;

/** Counts the elements of a decoded message, and the numbers in its lists. */
function countMessage(type: Type, message: Message): { elements: number; numbers: number } {
  let elements = (message[UNKNOWN_FIELDS] as unknown[] | undefined)?.length ?? 0;
  let numbers = 0;
  for (const field of type.fields) {
    const value = (field.oneof === undefined ? message : (message[field.oneof] as Message))[field.localName];
    if (field.kind === "map") elements += Object.keys(value as object).length;
    for (const item of field.repeat ? (value as unknown[]) : [value]) {
      if (field.kind === "message" && item !== undefined) {
        const inner = countMessage(field.T(), item as Message);
        elements += 1 + inner.elements;
        numbers += inner.numbers;
      } else if (field.repeat && isText(item)) elements += 1;
      else if (field.repeat) numbers += 1;
    }
  }
  return { elements, numbers };
}

function decoded(type: Type, bytes: Uint8Array): Message | undefined {
  try {
    return type.fromBinary(bytes);
  } catch {
    return undefined;
  }
}

// Between them, they have recursion, maps, and packed and unpacked lists.
const types: Type[] = [
  etcdserverpb.TxnRequest,
  etcdserverpb.WatchRequest,
  daemon.ExportHeader,
  daemon.StoreStatus,
  descriptor.SourceCodeInfo,
];

describe.each(types.map((type) => [type.typeName, type] as const))("the scan of a %s", (_name, type) => {
  const samples = fc
    .sample(anyMessage(type), 100)
    .map((draft) => type.toBinary(type.create(draft([]))))
    .filter(({ length }) => length < 4000);

  it("finds at least what the decoder creates from any bytes", () => {
    fc.assert(
      fc.property(mutateBytes(samples), (bytes) => {
        const message = decoded(type, bytes);
        if (message === undefined) return;
        const { elements, numbers } = countMessage(type, message);
        const needed = Math.max(elements, Math.ceil(numbers / 4));
        if (needed > 0) expect(binaryExcess(type, bytes, needed - 1)).toBeDefined();
      }),
      fuzzRuns(1000),
    );
  });

  it("finds no more elements than a valid message has", () => {
    for (const bytes of samples) {
      const { elements } = countMessage(type, type.fromBinary(bytes));
      expect(binaryExcess(type, bytes, elements) ?? "fields").toContain("fields");
    }
  });
});

describe("the scan of JSON", () => {
  function countJson(value: unknown): [elements: number, fields: number] {
    if (typeof value !== "object" || value === null) return [0, 0];
    const items = Object.values(value);
    const inner = items.map(countJson);
    const isObject = (item: unknown): boolean =>
      typeof item === "object" && item !== null && !Array.isArray(item);
    const own = items.filter((item) => isObject(item) || (Array.isArray(value) && isText(item))).length;
    const fields = Array.isArray(value) ? items.length - own : items.length;
    return [own + sum(inner.map(([each]) => each)), fields + sum(inner.map(([, each]) => each))];
  }
  const stringUnit = fc.constantFrom(...'"\\{}[],: aé\n');
  const json = fc.jsonValue({ stringUnit, depthSize: "medium" });

  it("accepts exactly the texts within its limits, whatever their strings and spaces", () => {
    fc.assert(
      fc.property(json, fc.constantFrom("", " ", "\t\r"), (value, indent) => {
        const text = JSON.stringify(value, undefined, indent);
        const [elements, fields] = countJson(value);
        const needed = Math.max(elements, Math.ceil(fields / 4));
        expect(jsonExcess(text, needed)).toBeUndefined();
        if (needed > 0) expect(jsonExcess(text, needed - 1)).toBeDefined();
      }),
      fuzzRuns(1000),
    );
  });

  it("leaves short invalid texts to the parser", () => {
    fc.assert(
      fc.property(fc.string({ unit: stringUnit, maxLength: 200, size: "max" }), (text) => {
        expect(jsonExcess(text)).toBeUndefined();
      }),
      fuzzRuns(1000),
    );
  });
});
