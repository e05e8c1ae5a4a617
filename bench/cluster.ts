/** `pnpm bench cluster`: compares two clusters on loopback, in alternating rounds of one run. */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { versionOf } from "@lattice/testkit/clusters";
import { commandBeside } from "./beside.ts";
import {
  contestantNames,
  isContestant,
  startContestant,
  titleOf,
  type Contestant,
} from "./cluster/contestant.ts";
import { fillForCounts, measureCounts, measureFirstCount } from "./cluster/counts.ts";
import { measureFailover } from "./cluster/failover.ts";
import { measureFootprint, type Footprint } from "./cluster/footprint.ts";
import { measureUnderKubernetes, type Memory } from "./cluster/kubernetes.ts";
import { measureLarge, reportLarge } from "./cluster/large.ts";
import { fillForLists, measureLists, reportLists, type ListFigures } from "./cluster/lists.ts";
import type { SecondsByJob } from "./cluster/processor-time.ts";
import {
  fillForRequests,
  firstPuts,
  measureRequests,
  warmRows,
  type RequestRow,
} from "./cluster/requests.ts";
import { measureResume, WATCH_COUNT } from "./cluster/resume.ts";
import { fillForSnapshots, measureSnapshots } from "./cluster/snapshots.ts";
import { measure, rows as allRows, type Row, type Speed } from "./cluster/workload.ts";
import { median, rate } from "./report.ts";
import { withScratch } from "./scratch.ts";

interface Extent {
  readonly rounds: number;
  /** The fraction of each row's requests to send. */
  readonly share: number;
  readonly failovers: number;
  readonly puts: number;
  readonly countedKeys: number;
  readonly savedBytes: number;
}

const FULL: Extent = {
  rounds: 5,
  share: 1,
  failovers: 10,
  puts: 300_000,
  countedKeys: 500_000,
  savedBytes: 1e9,
};
const QUICK: Extent = {
  rounds: 3,
  share: 0.3,
  failovers: 3,
  puts: 60_000,
  countedKeys: 100_000,
  savedBytes: 2e8,
};
/**
 * Rounds that do not count. After them, files have reached their size and V8 has compiled the code, which
 * takes about 10,000 puts.
 */
const WARM_UP_ROUNDS = 2;
/** The rounds of the part `requests` are shorter. */
const WARM_REQUEST_ROUNDS = 4;
/** Each takes seconds, because it starts two clusters. */
const COLD_ROUNDS = 3;

export async function benchCluster(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      quick: { type: "boolean", default: false },
      front: { type: "string" },
      of: { type: "string" },
      only: { type: "string" },
      members: { type: "string", default: "3" },
      rows: { type: "string", default: "" },
    },
  });
  const names =
    values.of?.split(",") ??
    (values.front === "native" ? ["lattice-native", "lattice"] : [commandBeside() ?? "etcd", "lattice"]);
  if (!mayRun(names, values.only)) return;
  const extent = values.quick ? QUICK : FULL;
  console.log(
    `\ncluster: ${names[1]} compared with ${names[0]}, medians of ${extent.rounds} alternating rounds`,
  );
  const wants = (part: string): boolean => values.only === undefined || values.only === part;
  const size = Number(values.members);
  if (wants("kubernetes")) await reportKubernetes(names);
  if (wants("requests")) await reportRequests(names, { ...extent, size, chosen: values.rows });
  if (values.only === "kubernetes" || values.only === "requests") return;
  await withContestants(names, size, async (contestants) => {
    const [first, second] = contestants as Pair;
    if (wants("load")) await reportLoad([first, second], { ...extent, chosen: values.rows });
    if (wants("failover") && size >= 3) await reportFailover([first, second], extent);
    if (wants("footprint")) await reportFootprint([first, second], extent);
    if (wants("lists")) await reportAllLists([first, second], extent);
    if (wants("counts")) await reportCounts([first, second], extent);
    if (wants("watches")) await reportResume([first, second]);
    // The size of a snapshot is right only in a new cluster.
    if (values.only === "snapshots") await reportSnapshots([first, second], extent);
    if (wants("large")) {
      const keyCount = Math.round(300_000 * extent.share);
      const options = { keyCount, chosen: values.rows };
      reportLarge(names, [await measureLarge(first, options), await measureLarge(second, options)]);
    }
  });
}

type Pair = readonly [Contestant, Contestant];

function mayRun(names: readonly string[], only: string | undefined): boolean {
  const unknown = names.find((name) => !isContestant(name));
  if (unknown !== undefined || names.length !== 2) {
    console.error(
      `invalid --of: name two of ${contestantNames.join(", ")}, or give the path of a lattice.js`,
    );
    process.exitCode = 2;
    return false;
  }
  const needsLoad =
    only === undefined || !["requests", "lists", "counts", "snapshots", "large"].includes(only);
  const missing = [
    ...(needsLoad && versionOf("h2load", "--version") === undefined
      ? ["h2load (Debian: nghttp2-client)"]
      : []),
    ...(names.includes("etcd") && versionOf("etcd", "--version") === undefined
      ? ["etcd 3.5 (Debian 13: etcd-server)"]
      : []),
  ];
  if (missing.length > 0) console.log(`cluster: skipped; first install ${missing.join(" and ")}`);
  return missing.length === 0;
}

/** Runs the rows whose names contain `chosen`. */
async function reportLoad(pair: Pair, { rounds, share, chosen }: Extent & { chosen: string }): Promise<void> {
  const rows = allRows.filter(({ name }) => name.includes(chosen));
  // Reads need the key.
  for (const contestant of pair) await measure(contestant, { ...allRows[0]!, requests: 1 });
  printTitles(pair.map(({ name }) => name));
  await reportRows(pair, { rows, rounds, warmUpRounds: WARM_UP_ROUNDS }, (contestant, row) =>
    measure(contestant, { ...row, requests: Math.ceil(row.requests * share) }),
  );
}

/** Runs the rows whose names contain `chosen`. Each round of the first puts has new clusters, which run alone. */
async function reportRequests(
  names: readonly string[],
  { rounds, size, chosen }: Extent & { size: number; chosen: string },
): Promise<void> {
  const isChosen = ({ name }: RequestRow): boolean => name.includes(chosen);
  printTitles(names);
  const rows = warmRows.filter(isChosen);
  // These rows come first, so that the client is equally warm for the first puts of both clusters.
  await withContestants(names, size, async (pair) => {
    for (const contestant of pair) await fillForRequests(contestant);
    await reportRows(pair, { rows, rounds, warmUpRounds: WARM_REQUEST_ROUNDS }, measureRequests);
  });
  if (!isChosen(firstPuts)) return;
  console.log(`medians of ${COLD_ROUNDS} new clusters`);
  await reportRows(names, { rows: [firstPuts], rounds: COLD_ROUNDS, warmUpRounds: 0 }, (name, row) =>
    withContestants([name], size, ([contestant]) => measureRequests(contestant!, row)),
  );
}

function withContestants<T>(
  names: readonly string[],
  size: number,
  body: (contestants: readonly Contestant[]) => Promise<T>,
): Promise<T> {
  return withScratch(async (directory) => {
    const contestants: Contestant[] = [];
    try {
      for (const [at, name] of names.entries())
        contestants.push(await startContestant(name, join(directory, `${at}`), size));
      return await body(contestants);
    } finally {
      for (const { cluster } of contestants) await cluster.end();
    }
  });
}

type Titled = Pick<Row, "name" | "goal">;

/** Measures each row for both sides, whose order alternates between rounds. */
async function reportRows<Side, R extends Titled>(
  sides: readonly Side[],
  { rows, rounds, warmUpRounds }: { rows: readonly R[]; rounds: number; warmUpRounds: number },
  measureRow: (side: Side, row: R) => Promise<Speed>,
): Promise<void> {
  if (rows.length === 0) return;
  const results = new Map<R, [Speed[], Speed[]]>(rows.map((row) => [row, [[], []]]));
  for (let round = -warmUpRounds; round < rounds; round++) {
    for (const [row, speeds] of results) {
      for (const at of round % 2 === 0 ? [0, 1] : [1, 0]) {
        const speed = await measureRow(sides[at]!, row);
        if (round >= 0) speeds[at]!.push(speed);
      }
    }
  }
  for (const [row, speeds] of results) printRow(row, speeds);
  const foreign = median([...results.values()].flat(2).map(({ foreignCores }) => foreignCores));
  console.log(`other processes used ${foreign.toFixed(2)} cores during the test`);
}

function printTitles(names: readonly string[]): void {
  const columns = ["", ...names.map(titleOf), "ratio", "target", "p50 ms", "p99 ms", "CPU µs/op", "ratio"];
  console.log(columns.map((column, at) => column.padStart(WIDTHS[at]!)).join(" "));
}

const WIDTHS = [24, 12, 12, 8, 7, 15, 15, 15, 8];

function printRow(row: Titled, [first, second]: readonly [readonly Speed[], readonly Speed[]]): void {
  const both = (figure: (speed: Speed) => number): [number, number] => [
    median(first.map(figure)),
    median(second.map(figure)),
  ];
  const [a, b] = both(({ perSecond }) => perSecond);
  const p50 = both(({ p50Ms }) => p50Ms);
  const p99 = both(({ p99Ms }) => p99Ms);
  const processor = both(({ serverSeconds, requests }) => (serverSeconds * 1e6) / requests);
  const columns = [
    row.name,
    rate(a),
    rate(b),
    ratio(b / a),
    `≥ ${row.goal}`,
    p50.map((value) => value.toFixed(2)).join(" / "),
    p99.map((value) => value.toFixed(2)).join(" / "),
    processor.map((value) => value.toFixed(0)).join(" / "),
    ratio(processor[1] / processor[0]),
  ];
  console.log(columns.map((column, at) => column.padStart(WIDTHS[at]!)).join(" "));
}

async function reportAllLists(pair: Pair, { rounds }: Extent): Promise<void> {
  for (const contestant of pair) await fillForLists(contestant);
  const results = new Map<Contestant, ListFigures[]>(pair.map((each) => [each, []]));
  for (let round = 0; round < rounds; round++) {
    for (const contestant of round % 2 === 0 ? pair : pair.toReversed()) {
      results.get(contestant)!.push(await measureLists(contestant));
    }
  }
  for (const [{ name }, figures] of results) reportLists(name, figures);
  const [a, b] = pair.map((each) => median(results.get(each)!.map(({ listMs }) => listMs))) as [
    number,
    number,
  ];
  printPair("time for the lists", `${a.toFixed(0)} ms`, `${b.toFixed(0)} ms`, b / a, "≤ 0.8");
}

async function reportCounts(pair: Pair, { rounds, countedKeys }: Extent): Promise<void> {
  for (const contestant of pair) await fillForCounts(contestant, countedKeys);
  console.log(`processor time of the leader for ${countedKeys} keys`);
  await reportSeconds(pair, { rounds: 1, goal: "" }, (each) => measureFirstCount(each, countedKeys));
  await reportSeconds(pair, { rounds, goal: "≤ 0.8" }, (each) => measureCounts(each, countedKeys));
}

async function reportSnapshots(pair: Pair, { rounds, savedBytes }: Extent): Promise<void> {
  if (versionOf("etcdutl", "version") === undefined) {
    console.log("snapshots: skipped; first install etcdctl and etcdutl of etcd 3.5");
    return;
  }
  for (const contestant of pair) await fillForSnapshots(contestant, savedBytes);
  console.log(`processor time for a snapshot with ${savedBytes / 1e6} MB of values`);
  await reportSeconds(pair, { rounds, goal: "≤ 1" }, measureSnapshots);
}

async function reportSeconds(
  pair: Pair,
  { rounds, goal }: { readonly rounds: number; readonly goal: string },
  measureJobs: (contestant: Contestant) => Promise<SecondsByJob>,
): Promise<void> {
  const results = new Map<Contestant, SecondsByJob[]>(pair.map((each) => [each, []]));
  for (let round = 0; round < rounds; round++) {
    for (const contestant of round % 2 === 0 ? pair : pair.toReversed())
      results.get(contestant)!.push(await measureJobs(contestant));
  }
  for (const job of results.get(pair[0])![0]!.keys()) {
    const msOf = (each: Contestant) => 1000 * median(results.get(each)!.map((seconds) => seconds.get(job)!));
    const a = msOf(pair[0]);
    const b = msOf(pair[1]);
    printPair(job, `${a.toFixed(0)} ms`, `${b.toFixed(0)} ms`, b / a, goal);
  }
}

async function reportResume(pair: Pair): Promise<void> {
  const a = await measureResume(pair[0]);
  const b = await measureResume(pair[1]);
  printPair(
    `${WATCH_COUNT} watches resume`,
    `${a.ms.toFixed(0)} ms`,
    `${b.ms.toFixed(0)} ms`,
    b.ms / a.ms,
    "≤ 1",
  );
  const first = a.serverSeconds;
  const second = b.serverSeconds;
  printPair("their CPU time", `${first.toFixed(2)} s`, `${second.toFixed(2)} s`, second / first, "");
  if (Math.min(a.servedCount, b.servedCount) < WATCH_COUNT)
    console.log(`${"".padStart(WIDTHS[0]!)} served in time: ${a.servedCount} and ${b.servedCount}`);
}

async function reportFailover(pair: Pair, { failovers }: Extent): Promise<void> {
  const times: [number[], number[]] = [[], []];
  for (let trial = 0; trial < failovers; trial++) {
    for (const [at, contestant] of pair.entries()) times[at]!.push(await measureFailover(contestant));
  }
  const a = median(times[0]);
  const b = median(times[1]);
  const all = times.map((each) =>
    each
      .toSorted((x, y) => x - y)
      .map((time) => time.toFixed(0))
      .join(" "),
  );
  printPair("kill -9 to next put", `${a.toFixed(0)} ms`, `${b.toFixed(0)} ms`, b / a, "≤ 0.3");
  console.log(`${"".padStart(WIDTHS[0]!)} ${pair[0].name}: ${all[0]}; ${pair[1].name}: ${all[1]}`);
}

async function reportFootprint(pair: Pair, { puts }: Extent): Promise<void> {
  const a = await measureFootprint(pair[0], puts);
  const b = await measureFootprint(pair[1], puts);
  const print = (what: string, figure: (footprint: Footprint) => number, unit: string): void => {
    const text = (value: number): string => `${value.toFixed(0)} ${unit}`;
    printPair(what, text(figure(a)), text(figure(b)), figure(b) / figure(a), "≤ 1");
  };
  print(`memory, ${puts} puts`, ({ residentBytes }) => mean(residentBytes) / 2 ** 20, "MiB");
  const each = [a, b].map(({ residentBytes }) =>
    residentBytes.map((bytes) => (bytes / 2 ** 20).toFixed(0)).join(" "),
  );
  console.log(`${"".padStart(WIDTHS[0]!)} ${pair[0].name}: ${each[0]}; ${pair[1].name}: ${each[1]}`);
  print("disk per put", ({ diskBytesPerPut }) => diskBytesPerPut, "B");
}

/** Each cluster runs alone, with an API server of its own. */
async function reportKubernetes(names: readonly string[]): Promise<void> {
  if (
    versionOf("kube-apiserver", "--version") === undefined ||
    versionOf("kubeadm", "version") === undefined
  ) {
    console.log("kubernetes: skipped; first install kubernetes-server and kubernetes-node from conda-forge");
    return;
  }
  const maps = 10_000;
  const measured: Memory[] = [];
  for (const name of names)
    await withScratch(
      async (directory) => void measured.push(await measureUnderKubernetes(name, { directory, maps })),
    );
  const [a, b] = measured as [Memory, Memory];
  const text = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(0)} MiB`;
  for (const [what, when] of [
    [`memory, ${maps} configmaps`, "afterWrites"],
    ["30 s later", "atRest"],
  ] as const)
    printPair(what, text(a[when]), text(b[when]), b[when] / a[when], "≤ 1");
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

function printPair(what: string, a: string, b: string, of: number, goal: string): void {
  const columns = [what, a, b, ratio(of), goal];
  console.log(columns.map((column, at) => column.padStart(WIDTHS[at]!)).join(" "));
}

function ratio(value: number): string {
  return `${value.toFixed(2)} ×`;
}
