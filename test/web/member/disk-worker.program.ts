/** A worker that works on the disk of a page directly, because a page would need long to make so many rows. */
import { Lease } from "../../../packages/sdk/browser/src/storage/lease.ts";
import { PageDisk } from "../../../packages/sdk/browser/src/storage/page-disk.ts";
import { u64be, type StoreId } from "../../../packages/model/src/index.ts";

declare const name: "write" | "read";
declare function postMessage(result: object): void;

const ROUND_COUNT = 4;
const ROW_COUNT = 12_000;

/** Each round fills the journal, and the last one starts a merge. */
async function use(): Promise<object> {
  const { lease, blocks } = await Lease.take({ database: "disk", tab: name, term: 0, onLost: () => {} });
  const disk = await PageDisk.open(lease, blocks);
  const place = disk.placeOf(new Uint8Array(16) as StoreId);
  const log = place.openLog();
  const state = place.openState(["meta"]);
  const found = [];
  for (const storage of [log, state]) {
    for (let round = 0; name === "write" && round < ROUND_COUNT; round++) {
      storage.transaction((table) => {
        for (let at = round; at < ROW_COUNT; at += ROUND_COUNT)
          table("meta").put(u64be(at), new Uint8Array(100).fill(at));
      });
      await storage.flush();
    }
    const table = storage.table("meta");
    const rightCount = [...table.range()].filter(([key, value]) => key[7] === value[99]).length;
    found.push([table.count(), rightCount, table.get(u64be(5_000))?.[0]]);
  }
  const hasBlobs = blocks.some((record) => "data" in record && record.data instanceof Blob);
  await disk.save();
  return { found, hasBlobs };
}

void use().then(postMessage, (error: unknown) => postMessage({ error: String(error) }));
