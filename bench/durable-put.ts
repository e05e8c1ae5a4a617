/**
 * Compares durable signed puts with a loop that only writes and syncs. The rounds alternate, so that both
 * suffer equally from other load.
 */
import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { openStore, type Store } from "@lattice/kernel";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { signerFromSeed, utf8 } from "@lattice/model";
import { beside, reportBeside } from "./beside.ts";
import { median, perSecond, rate, report } from "./report.ts";
import { withScratch } from "./scratch.ts";

/** They are not counted, because V8 is still compiling. */
const WARM_UP_ROUNDS = 3;
const ROUNDS = 7;
const ROUND_MS = 600;
const IN_FLIGHT = 64;
const BATCH_COUNT = 100;
const VALUE = new Uint8Array(256).fill(7);
const SIGNER = signerFromSeed(new Uint8Array(32));

type Methods = Store<KvStoreClient>["methods"];

interface Rates {
  readonly single: number;
  readonly flight: number;
  readonly batched: number;
}

export function benchDurablePut(): Promise<void> {
  return withScratch(async (directory) => {
    await using store = await openStore({ directory: join(directory, "store"), type: kvstore });
    await using otherStore = await openBeside(join(directory, "other"));
    const rounds: { bare: number; signed: number; signing: number; own: Rates; other: Rates | undefined }[] =
      [];
    for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      const measured = {
        bare: bareLoop(join(directory, "bare"), () => {}),
        signed: bareLoop(join(directory, "bare"), () => SIGNER.sign(VALUE)),
        signing: signatureMicroseconds(),
        own: await ratesOf(store.methods),
        other: otherStore && (await ratesOf(otherStore.methods)),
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

async function openBeside(directory: string): Promise<Store<KvStoreClient> | undefined> {
  const path = beside("packages/kernel/dist/index.js");
  if (path === undefined) return undefined;
  const kernel = (await import(path)) as { openStore: typeof openStore };
  const types = (await import(beside("packages/kvstore/dist/index.js")!)) as { kvstore: typeof kvstore };
  return kernel.openStore({ directory, type: types.kvstore });
}

async function ratesOf(methods: Methods): Promise<Rates> {
  const put = (): Promise<unknown> => methods.put(newEntry());
  const batch = (): Promise<unknown> =>
    methods.batch({ writes: Array.from({ length: BATCH_COUNT }, newEntry) });
  return {
    single: await callLoop(put, 1),
    flight: await callLoop(put, IN_FLIGHT),
    batched: BATCH_COUNT * (await callLoop(batch, 4)),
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
