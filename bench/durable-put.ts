/**
 * Compares durable signed puts with a loop that only writes and syncs. The rounds alternate, so that both
 * suffer equally from other load.
 */
import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { openStore } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { signerFromSeed, utf8 } from "@lattice/model";
import { median, perSecond, rate, report } from "./report.ts";
import { withScratch } from "./scratch.ts";

const ROUNDS = 7;
const ROUND_MS = 600;
const IN_FLIGHT = 64;
const BATCH_COUNT = 100;
const VALUE = new Uint8Array(256).fill(7);

export function benchDurablePut(): Promise<void> {
  return withScratch(async (directory) => {
    const store = await openStore({ directory: join(directory, "store"), type: kvstore });
    const bare: number[] = [];
    const signing: number[] = [];
    const single: number[] = [];
    const flight: number[] = [];
    const batched: number[] = [];
    const put = (): Promise<unknown> => store.methods.put(newEntry());
    const batch = (): Promise<unknown> =>
      store.methods.batch({ writes: Array.from({ length: BATCH_COUNT }, newEntry) });
    for (let round = 0; round < ROUNDS; round++) {
      bare.push(bareLoop(join(directory, "bare")));
      signing.push(signatureMicroseconds());
      single.push(await callLoop(put, 1));
      flight.push(await callLoop(put, IN_FLIGHT));
      batched.push(BATCH_COUNT * (await callLoop(batch, 4)));
    }
    await store.close();
    const ratio = median(single.map((value, round) => value / bare[round]!));
    report("one Ed25519 signature", `${median(signing).toFixed(0)} µs`, "- (speed of the processor)");
    report("bare 256-byte append + fdatasync", rate(median(bare)), "- (baseline for the puts)");
    report(
      "durable signed put, one at a time",
      `${rate(median(single))} = ${ratio.toFixed(2)} ×`,
      "≥ 0.7 × bare",
    );
    report(`durable signed put, ${IN_FLIGHT} in flight`, rate(median(flight)), "≥ 20,000/s");
    report(`entries in batches of ${BATCH_COUNT}, 4 in flight`, rate(median(batched)), "≥ 70,000/s");
  });
}

function signatureMicroseconds(): number {
  const signer = signerFromSeed(new Uint8Array(32));
  const start = performance.now();
  for (let count = 0; count < 1000; count++) signer.sign(VALUE);
  return performance.now() - start;
}

function bareLoop(path: string): number {
  const file = openSync(path, "w");
  const start = performance.now();
  let count = 0;
  for (; performance.now() - start < ROUND_MS; count++) {
    writeSync(file, VALUE);
    fdatasyncSync(file);
  }
  const elapsed = performance.now() - start;
  closeSync(file);
  return perSecond(count, elapsed);
}

let next = 0;

function newEntry(): { key: Uint8Array; value: Uint8Array } {
  return { key: utf8(`key/${next++}`), value: VALUE };
}

async function callLoop(call: () => Promise<unknown>, inFlight: number): Promise<number> {
  const start = performance.now();
  let count = 0;
  const worker = async () => {
    while (performance.now() - start < ROUND_MS) {
      await call();
      count += 1;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  return perSecond(count, performance.now() - start);
}
