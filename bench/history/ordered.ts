/** Measures an ordered type, a tree without cycles, in two kernels on disk. All times are CPU times. */
import { join } from "node:path";
import { admit, openStore, syncStores, toBatches, type Store } from "@lattice/kernel";
import { REVOCATION_LEVEL, Role } from "@lattice/systemstore";
import { defineOrderedStore, Refusal, type JsonClient } from "@lattice/store";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";

const NODE_COUNT = 200;
const RUN_COUNT = 20_000;
const LATE_COUNT = 100;
const ROUNDS = 21;

let applyCount = 0;
let moveCount = 0;

const tree = defineOrderedStore({
  type: "bench:tree",
  op: { "~standard": { validate: (value) => ({ value }) } },
  apply(state, { node, parent }: { node: string; parent: string }) {
    applyCount += 1;
    for (let at: string | undefined = parent; at !== undefined; at = state.get(at))
      if (at === node) throw new Refusal("that would make a cycle");
    state.set(node, parent);
  },
  read: (state) => Object.fromEntries(state.entries()),
});

type Tree = Store<JsonClient>;

export async function benchOrdered(): Promise<void> {
  console.log(`an ordered tree of ${NODE_COUNT} nodes`);
  await compare("read", [1_000, 10_000], timeRead);
  await compare(`a write ${LATE_COUNT} places late`, [1_000, 100_000], timeLateWrite);
  await benchMerges();
  await withPair(async (ann, ben) => {
    await move(ben, 1);
    await moveMany(ann, RUN_COUNT);
    await reportWork("a write 20,000 places late", () => send(ben, ann, ben.log.head.wseq));
  });
}

/** Each figure is for one copy, which takes in the writes of the other. */
async function benchMerges(): Promise<void> {
  const inOrderMs = await withPair(async (ann, ben) => {
    const firstWseq = ben.log.head.wseq + 1;
    await moveMany(ben, 2 * RUN_COUNT);
    return await reportWork("take in 40,000 in order", () => send(ben, ann, firstWseq));
  });
  const halfMs = await withPair((ann, ben) => timeMerge(ann, ben, RUN_COUNT / 2));
  await withPair(async (ann, ben) => {
    const wholeMs = await timeMerge(ann, ben, RUN_COUNT);
    report("    ratio to half as many", (wholeMs / halfMs).toFixed(2), "≤ 2.5");
    report("    ratio to the same number in order", (wholeMs / inOrderMs).toFixed(2), "< 2");
    await reportWork("the other copy, through syncStores", () => syncStores(ann, ben));
    await reportWork("rebuild them", async () => {
      await ann.reproject();
      await ann.state!.rebuilt();
    });
    await ann.raise({ level: REVOCATION_LEVEL });
    await reportWork("cut one run", () => cutAll(ann, ben));
  });
}

async function timeMerge(ann: Tree, ben: Tree, count: number): Promise<number> {
  const firstWseq = ben.log.head.wseq + 1;
  for (let done = 0; done < count; done += 10) await Promise.all([move(ann, 10), move(ben, 10)]);
  const each = count.toLocaleString("en");
  return await reportWork(`merge ${each} with ${each}`, () => send(ben, ann, firstWseq));
}

async function compare(
  what: string,
  counts: readonly [number, number],
  time: (ann: Tree, ben: Tree) => Promise<number>,
): Promise<void> {
  const medians: number[] = [];
  for (const count of counts)
    await withPair(async (ann, ben) => {
      await moveMany(ann, count);
      await syncStores(ann, ben);
      const times: number[] = [];
      for (let round = 0; round < ROUNDS; round++) times.push(await time(ann, ben));
      medians.push(median(times));
      report(`  ${what}, after ${count.toLocaleString("en")}`, `${median(times).toFixed(2)} ms`, "none");
    });
  report("    ratio", (medians[1]! / medians[0]!).toFixed(2), "≤ 1.5");
}

async function timeRead(ann: Tree): Promise<number> {
  const ms = await cpuMs(async () => {
    for (let count = 0; count < 100; count++) await ann.methods.read({});
  });
  return ms / 100;
}

async function timeLateWrite(ann: Tree, ben: Tree): Promise<number> {
  await move(ben, 1);
  await move(ann, LATE_COUNT);
  const ms = await cpuMs(() => send(ben, ann, ben.log.head.wseq));
  await send(ann, ben, ann.log.head.wseq - LATE_COUNT);
  return ms;
}

/** Unlike `syncStores`, it does not compare the whole logs. */
async function send(from: Tree, to: Tree, firstWseq: number): Promise<void> {
  const count = from.log.head.wseq - firstWseq + 1;
  const positions = Array.from({ length: count }, (_, at) => firstWseq + at);
  for (const { items } of toBatches(from.log, positions)) await to.ingest(items);
  await to.state!.rebuilt();
}

/** A revocation by an owner that had seen none of the member's writes. */
async function cutAll(owner: Tree, { author: member }: Tree): Promise<void> {
  const nonce = new Uint8Array(16);
  const after = new Uint8Array(0);
  const revoke = { member, role: Role.UNSPECIFIED, nonce, tips: [], after, children: [], sinceMs: 0n };
  await owner.submitSystem({ oneofKind: "revoke", revoke });
  await owner.catchUp();
}

async function moveMany(store: Tree, count: number): Promise<void> {
  for (let done = 0; done < count; done += 500) await move(store, 500);
}

async function move(store: Tree, count: number): Promise<void> {
  const moves = Array.from({ length: count }, () => {
    moveCount += 1;
    const node = moveCount % NODE_COUNT;
    const parent = (moveCount * 7919) % 211;
    return store.submit(tree.json.encode({ node: `n${node}`, parent: `n${parent}` }));
  });
  await Promise.all(moves);
}

async function reportWork(what: string, work: () => Promise<unknown>): Promise<number> {
  applyCount = 0;
  const endWatch = watchBlocks();
  const ms = await cpuMs(work);
  const blockMs = endWatch();
  report(`  ${what}`, `${(ms / 1000).toFixed(2)} s, ${applyCount.toLocaleString("en")} calls`, "none");
  report("    longest block", `${blockMs.toFixed(0)} ms`, "≤ 50 ms");
  return ms;
}

/** Returns a function that ends the watch, and gives the most CPU time that this thread has used between two timers. */
function watchBlocks(): () => number {
  let last = process.threadCpuUsage();
  let longestMs = 0;
  const note = (): void => {
    const { user, system } = process.threadCpuUsage(last);
    longestMs = Math.max(longestMs, (user + system) / 1000);
    last = process.threadCpuUsage();
  };
  const timer = setInterval(note, 1);
  return () => {
    clearInterval(timer);
    note();
    return longestMs;
  };
}

async function cpuMs(work: () => Promise<unknown>): Promise<number> {
  const start = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}

function withPair<T>(body: (ann: Tree, ben: Tree) => Promise<T>): Promise<T> {
  return withScratch(async (directory) => {
    await using ann = await openStore({ directory: join(directory, "ann"), type: tree });
    await using ben = await openStore({ directory: join(directory, "ben"), type: tree, copyOf: ann });
    await admit(ann, ben.author);
    await syncStores(ann, ben);
    return await body(ann, ben);
  });
}
