/**
 * Compares durable signed puts with a loop that only writes and syncs. The rounds alternate, so that both
 * suffer equally from other load.
 */
import { once } from "node:events";
import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { signerFromSeed } from "@lattice/model";
import { beside, reportBeside } from "../beside.ts";
import type { PutLoad, Rates } from "./put-rates.ts";
import { median, perSecond, rate, report } from "../report.ts";
import { withScratch } from "../scratch.ts";

/** They are not counted, because V8 is still compiling. */
const WARM_UP_ROUNDS = 3;
const ROUNDS = 7;
const ROUND_MS = 600;
const IN_FLIGHT = 64;
const BATCH_COUNT = 100;
const VALUE = new Uint8Array(256).fill(7);
const SIGNER = signerFromSeed(new Uint8Array(32));

export function benchDurablePut(): Promise<void> {
  return withScratch(async (directory) => {
    await using store = startWriter(join(import.meta.dirname, "../.."), join(directory, "store"));
    const checkout = beside(".");
    await using otherStore =
      checkout === undefined ? undefined : startWriter(checkout, join(directory, "other"));
    const rounds: { bare: number; signed: number; signing: number; own: Rates; other: Rates | undefined }[] =
      [];
    for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      const measured = {
        bare: bareLoop(join(directory, "bare"), () => {}),
        signed: bareLoop(join(directory, "bare"), () => SIGNER.sign(VALUE)),
        signing: signatureMicroseconds(),
        own: await store.measure(),
        other: await otherStore?.measure(),
      };
      if (round >= 0) rounds.push(measured);
    }
    const typical = (pick: (round: (typeof rounds)[number]) => number): number => median(rounds.map(pick));
    const reportRate = (name: keyof Rates, what: string, target: string): void => {
      const speed = typical(({ own }) => own[name]);
      report(what, rate(speed), target);
      if (otherStore)
        reportBeside(
          speed,
          typical(({ other }) => other![name]),
        );
    };
    report(
      "one Ed25519 signature",
      `${typical(({ signing }) => signing).toFixed(0)} µs`,
      "- (speed of the processor)",
    );
    report(
      "bare 256-byte append + fdatasync",
      rate(typical(({ bare }) => bare)),
      "- (baseline for the puts)",
    );
    report(
      "  with one signature each",
      `${typical(({ signed, bare }) => signed / bare).toFixed(2)} ×`,
      "- (what a put cannot avoid)",
    );
    reportRate("single", "durable signed put, one at a time", "-");
    report(
      "  compared with the bare append",
      `${typical(({ own, bare }) => own.single / bare).toFixed(2)} ×`,
      "≥ 0.7 ×",
    );
    reportRate("flight", `durable signed put, ${IN_FLIGHT} in flight`, "≥ 20,000/s");
    reportRate("batched", `entries in batches of ${BATCH_COUNT}, 4 in flight`, "≥ 70,000/s");
  });
}

function startWriter(checkout: string, directory: string): AsyncDisposable & { measure(): Promise<Rates> } {
  const workerData: PutLoad = {
    checkout,
    directory,
    roundMs: ROUND_MS,
    inFlight: IN_FLIGHT,
    batchCount: BATCH_COUNT,
    value: VALUE,
  };
  const worker = new Worker(new URL("./put-rates.ts", import.meta.url), { workerData });
  const ended = new Promise((resolve) => worker.once("exit", resolve));
  return {
    async measure() {
      worker.postMessage("measure");
      return ((await once(worker, "message")) as [Rates])[0];
    },
    async [Symbol.asyncDispose]() {
      worker.postMessage("close");
      await ended;
    },
  };
}

function signatureMicroseconds(): number {
  const start = performance.now();
  for (let count = 0; count < 1000; count++) SIGNER.sign(VALUE);
  return performance.now() - start;
}

function bareLoop(path: string, prepare: () => unknown): number {
  const file = openSync(path, "w");
  const start = performance.now();
  let count = 0;
  for (; performance.now() - start < ROUND_MS; count++) {
    prepare();
    writeSync(file, VALUE);
    fdatasyncSync(file);
  }
  const elapsed = performance.now() - start;
  closeSync(file);
  return perSecond(count, elapsed);
}
