import { expect, it } from "vitest";
import { entryBatches } from "../src/settings/json-lines.ts";

/** Cuts the file in the middle of lines and characters. */
async function read(content: string | Uint8Array) {
  const bytes = Buffer.from(content);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += 3) yield bytes.subarray(at, at + 3);
  }
  const batches = [];
  for await (const batch of entryBatches(chunks())) batches.push(batch);
  return batches;
}

it("reads text and base64, with any line ends", async () => {
  const [batch] = await read(
    '\ufeff{"key":"größe","value":""}\r\n\n{"key_base64":"/wA=","value_base64":"AQ=="}',
  );
  expect(batch!.entries).toEqual([
    { line: 1, key: new TextEncoder().encode("größe"), value: Uint8Array.of() },
    { line: 3, key: Uint8Array.of(255, 0), value: Uint8Array.of(1) },
  ]);
});

it("makes batches that know their first line", async () => {
  const batches = await read('{"key":"a","value":"b"}\n'.repeat(401));
  expect(batches.map(({ firstLine, entries }) => [firstLine, entries.length])).toEqual([
    [1, 400],
    [401, 1],
  ]);
});

it.each([
  ["key,value", "line 1 is not JSON"],
  ["\nnull", "line 2 is not a JSON object"],
  ['{"key":"a","value":"b","price":1}', "other fields"],
  ['{"key":"a","value":12345678901234567890}', 'no text in "value"'],
  ['{"key":"\\ud800","value":""}', 'no text in "key"'],
  ['{"key":"","value":""}', "empty key"],
  ['{"key":"a","value":"","value_base64":""}', "both"],
  ['{"key":"a","value_base64":"?"}', "invalid base64"],
  [Uint8Array.of(0xff, 0xfe), "UTF-8"],
])("refuses %s", async (content, problem) => {
  await expect(read(content)).rejects.toThrow(problem);
});
