/**
 * Damages the pages of one row in a database, then reads it and prints the results. It runs in its own
 * process, because LMDB crashes if a range meets such a page.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { LatticeError, u64be } from "@lattice/model";
import { openLmdbStorage } from "../../src/index.ts";

const path = process.argv[2]!;
/** The number of the damaged row, whose value repeats this byte. */
const NUMBER = 0x63;

const bytes = readFileSync(path);
const pageBytes = bytes.readUInt32LE(48);
for (let at = 0; at < bytes.length; at += pageBytes) {
  // These bytes have the page number and mark the page as a leaf.
  if (bytes.subarray(at, at + pageBytes).includes(Buffer.alloc(150, NUMBER))) bytes.fill(0, at, at + 20);
}
writeFileSync(path, bytes);

// A file that is not large is otherwise checked whole when it opens.
const asLarge = process.argv[3] === "large" && { verifiedBytesMax: 0 };
const storage = openLmdbStorage({ path, tables: ["t"], durability: "journal", ...asLarge });
const table = storage.table("t");
for (const read of [() => table.get(u64be(NUMBER)), () => table.has(u64be(NUMBER))]) {
  try {
    read();
    console.log("nothing wrong");
  } catch (error) {
    console.log(error instanceof LatticeError ? `${error.code} ${error.message}` : String(error));
  }
}
console.log(
  `others: ${table.get(u64be(0))?.length} ${[...table.range({ gte: u64be(1_000), limit: 10 })].length}`,
);

storage.transaction((open) => open("t").put(u64be(NUMBER), new Uint8Array(500_000)));
await storage.flush().catch((error: LatticeError) => console.log(`flush: ${error.code}`));
console.log(`others: ${table.get(u64be(0))?.length}`);
await storage.close();
