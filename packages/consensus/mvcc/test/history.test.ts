import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { World } from "./world.ts";

const COUNT = 60;

function blocksOf(valueBytes: number, { isPacked }: { isPacked: boolean }): number[] {
  const world = new World();
  const valueOf = (at: number): string => String(at).padEnd(valueBytes, ".");
  for (let at = 0; at < COUNT; at++) {
    world.write((writer) => {
      if (isPacked) writer.packBlocks();
      writer.put(etcdserverpb.PutRequest.create({ key: utf8(`k${at}`), value: utf8(valueOf(at)) }));
    });
  }
  for (let at = 0; at < COUNT; at++) expect(world.get(`k${at}`)).toEqual([`k${at}=${valueOf(at)}`]);
  return Array.from(world.storage.table("mvcc.history").range(), ([, block]) => block.length);
}

it.each([1100, 1400, 2100, 4100, 5000, 8200, 12_300, 17_000, 33_000])(
  "packed blocks with values of %i bytes fill their pages to seven eighths",
  (valueBytes) => {
    for (const bytes of blocksOf(valueBytes, { isPacked: true }).slice(0, -1))
      expect(bytes / (Math.ceil((bytes + 24) / 4096) * 4096)).toBeGreaterThan(0.86);
  },
);

it("packing does not change the blocks of small values, and is off for older cluster versions", () => {
  expect(blocksOf(256, { isPacked: true })).toEqual(blocksOf(256, { isPacked: false }));
  expect(blocksOf(5000, { isPacked: false })).toHaveLength(COUNT);
});
