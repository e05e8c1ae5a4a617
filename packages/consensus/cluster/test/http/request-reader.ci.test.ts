import { PassThrough } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { etcdserverpb } from "@lattice/etcd-proto";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { JsonSplitter } from "../../src/http/gateway/json-splitter.ts";
import { RequestReader } from "../../src/http/gateway/request-reader.ts";
import { BODY_TIMEOUT_MS } from "../../src/http/limits.ts";

test("property: objects are found wherever the chunks end", () => {
  const objects = fc.array(
    fc.dictionary(fc.string({ unit: "grapheme" }), fc.jsonValue({ maxDepth: 3 }), { maxKeys: 3 }),
  );
  fc.assert(
    fc.property(
      objects,
      fc.constantFrom("", "\r\n"),
      fc.integer({ min: 1, max: 20 }),
      (values, between, size) => {
        const texts = values.map((value) => JSON.stringify(value));
        const bytes = Buffer.from(texts.join(between));
        const splitter = new JsonSplitter(1 << 20);
        const found: string[] = [];
        for (let at = 0; at < bytes.length; at += size)
          found.push(...splitter.read(bytes.subarray(at, at + size)));
        splitter.end();
        expect(found).toEqual(texts);
      },
    ),
  );
});

function begin(reader: RequestReader, start: string) {
  const chunks = new PassThrough();
  chunks.write(start);
  const first = reader.first({ chunks, type: etcdserverpb.PutRequest, onLate: (why) => chunks.destroy(why) });
  return { chunks, outcome: first.then(({ length }) => `${length} bytes`, String) };
}

test("incomplete requests share a limit, and free their part when they end", async () => {
  let fullCount = 0;
  const onFull = () => fullCount++;
  const reader = new RequestReader({ requestBytesMax: 1_000, incompleteBytesMax: 150, onFull });
  const start = `{"key":"${"A".repeat(100)}`;
  const first = begin(reader, start);
  expect(await begin(reader, start).outcome).toMatch(/too many large requests/);
  expect(fullCount).toBe(1);
  first.chunks.end('"}');
  expect(await first.outcome).toBe("77 bytes");
  const third = begin(reader, start);
  await nextTurn();
  third.chunks.end('"}');
  expect(await third.outcome).toBe("77 bytes");
});

test.each(["", "{"])("a request that stops after %j times out", async (start) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const { outcome } = begin(new RequestReader({ requestBytesMax: 1_000 }), start);
  await nextTurn();
  vi.advanceTimersByTime(BODY_TIMEOUT_MS);
  expect(await outcome).toMatch(/did not arrive within 60 seconds/);
  expect(vi.getTimerCount()).toBe(0);
});
