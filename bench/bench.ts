/** `pnpm bench`: measures performance on this machine. It prints figures and asserts nothing. */
import { cpus } from "node:os";
import { benchBrowser } from "./browser.ts";
import { benchCli } from "./cli.ts";
import { benchCluster } from "./cluster.ts";
import { benchDurablePut } from "./durable-put.ts";
import { benchFiles } from "./files.ts";
import { benchFirstSync } from "./first-sync.ts";
import { benchGet } from "./get.ts";
import { benchGrpcFront } from "./grpc-front.ts";
import { benchHelp } from "./help.ts";
import { benchIdle } from "./idle.ts";
import { benchMembers } from "./members.ts";
import { benchMvcc } from "./mvcc.ts";
import { benchOpen } from "./open-large.ts";
import { benchPeers } from "./peers.ts";
import { benchRaftCore } from "./raft-core.ts";
import { benchRaftLog } from "./raft-log.ts";
import { benchRaftNode } from "./raft-node.ts";
import { benchScale } from "./scale.ts";
import { benchStores } from "./stores.ts";
import { benchText } from "./text.ts";

const benches: Readonly<Record<string, () => Promise<void>>> = {
  put: benchDurablePut,
  get: benchGet,
  sync: benchFirstSync,
  files: benchFiles,
  scale: benchScale,
  text: benchText,
  members: benchMembers,
  idle: benchIdle,
  stores: benchStores,
  open: benchOpen,
  browser: benchBrowser,
  help: benchHelp,
  cli: benchCli,
  raft: benchRaft,
  "raft-node": benchRaftNode,
  mvcc: benchMvcc,
  grpc: benchGrpcFront,
};

async function benchRaft(): Promise<void> {
  await benchRaftCore();
  await benchRaftLog();
}

const HELP = `Usage: pnpm bench [NAME ...]
       pnpm bench cluster [options]
       pnpm bench peers [options]

Measures performance on this machine. Without a name it runs all benchmarks except cluster and peers:
  ${Object.keys(benches).join(", ")}

With BENCH_BESIDE=CHECKOUT, put, sync and scale also measure the version that is built there.

cluster compares three members of Lattice with three of etcd:
  --quick          fewer rounds and requests
  --only PART      load, failover, footprint, kubernetes, lists, counts or watches; or snapshots, which runs only when it is named
  --of NAME,NAME   compare two of etcd, lattice and lattice-native, or the path of another lattice.js
  --front native   compare lattice-native with lattice

peers compares bulk writes and the first sync with other libraries, which it installs with npm on first use:
  --of NAME,...    some of lattice, hypercore, yjs, automerge-repo and pouchdb (default: all)
  --count N        entries to write (default: 50000)
  --seconds N      stop writing early after N seconds (default: 3)
  --rounds N       take N turns each and print the medians (default: 1)`;

const wanted = process.argv.slice(2);
if (wanted.includes("--help")) console.log(HELP);
else await runWanted();

async function runWanted(): Promise<void> {
  console.log(`${cpus().length} cores, ${cpus()[0]?.model.trim() ?? "unknown"}, Node ${process.version}`);
  if (wanted[0] === "cluster") return benchCluster(wanted.slice(1));
  if (wanted[0] === "peers") return benchPeers(wanted.slice(1));
  const unknown = wanted.find((name) => benches[name] === undefined);
  if (unknown !== undefined) {
    console.error(`no benchmark named "${unknown}"; see pnpm bench --help`);
    process.exitCode = 2;
    return;
  }
  for (const [name, run] of Object.entries(benches)) {
    if (wanted.length === 0 || wanted.includes(name)) await run();
  }
}
