/** Long reads reuse buffers, which only a storage on disk fills. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { etcdserverpb } from "@lattice/etcd-proto";
import { concatBytes, utf8 } from "@lattice/model";
import { dumpTables, KeySpace, MVCC_TABLES, type LongRange } from "@lattice/mvcc";
import { openLmdbStorage, type CheckpointedStorage } from "@lattice/storage";
import { expect, it, onTestFinished } from "vitest";

const { PutRequest, RangeRequest, RangeResponse } = etcdserverpb;
const ALL = RangeRequest.create({ key: utf8("\0"), rangeEnd: utf8("\0") });
const SIZES = [0, 10, 300, 300, 1_500, 5_000];

/** The order of the keys differs from that of the history. Two of these have blocks with the same ids. */
async function filled(byte: number): Promise<{ storage: CheckpointedStorage; keys: KeySpace }> {
  const directory = mkdtempSync(join(tmpdir(), "lattice-mvcc-"));
  const path = join(directory, "state.db");
  const storage = openLmdbStorage({ path, tables: MVCC_TABLES, durability: "checkpoint", checksums: true });
  onTestFinished(async () => {
    await storage.close();
    rmSync(directory, { recursive: true });
  });
  const keys = new KeySpace((name) => storage.table(name));
  storage.transaction((table) =>
    keys.write(table, (writer) => {
      for (let at = 0; at < 200; at++) {
        const value = new Uint8Array(at === 77 ? 300_000 : SIZES[at % SIZES.length]!).fill(byte + at);
        writer.put(PutRequest.create({ key: utf8(String(at)), value }));
      }
    }),
  );
  await storage.checkpoint();
  return { storage, keys };
}

function fieldsOf(keys: KeySpace): { range: LongRange; parts: Iterator<Uint8Array>; found: Uint8Array[] } {
  const steps = keys.rangeInSteps(ALL, 1_000);
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  const range = step.value as LongRange;
  return { range, parts: range.fields(700), found: [] };
}

it("long ranges that take turns do not disturb each other", async () => {
  const spaces = [(await filled(1)).keys, (await filled(2)).keys];
  const lists = spaces.map(fieldsOf);
  for (let turn = 0; turn < 200; turn++) {
    for (const { parts, found } of lists) {
      const part = parts.next();
      if (part.done !== true) found.push(part.value);
    }
  }
  for (const [at, { range, found }] of lists.entries()) {
    const { kvs } = spaces[at]!.range(ALL) as etcdserverpb.RangeResponse;
    const expected = RangeResponse.toBinary(RangeResponse.create({ kvs }));
    expect(Buffer.compare(concatBytes(...found), expected)).toBe(0);
    expect(range.fieldBytes).toBe(expected.length);
  }
});

it("a dump that reuses its piece has the same bytes", async () => {
  const { storage } = await filled(1);
  const dump = (reusesPiece: boolean) =>
    dumpTables((name) => storage.table(name), MVCC_TABLES, { reusesPiece });
  const copies = Array.from(dump(true), (piece) => piece.slice());
  expect(copies.length).toBeGreaterThan(1);
  expect(Buffer.concat(copies).equals(Buffer.concat([...dump(false)]))).toBe(true);
});
