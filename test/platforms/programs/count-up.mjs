// Prints how many numbers its store has without a gap. Then adds more, and prints each that is acknowledged.
import { openStore } from "@lattice/kernel";
import { kvstore, mapOf } from "@lattice/kvstore";

const store = await openStore({ directory: process.argv[2], type: kvstore });
const map = mapOf(store.methods);
let count = 0;
while ((await map.get(`${count}`)) !== undefined) count += 1;
console.log(`found ${count}`);
for (;;) {
  await map.set(`${count}`, "x".repeat(20_000));
  console.log(`has ${++count}`);
}
