/** `pnpm bench`: measures performance on this machine. It prints figures and asserts nothing. */
import { cpus } from "node:os";
import { benchAdmissions } from "./growth/admissions.ts";
import { benchBrowser } from "./mesh/browser.ts";
import { benchChildren } from "./growth/children.ts";
import { benchCli } from "./cli.ts";
import { benchCluster } from "./cluster.ts";
import { benchDurablePut } from "./mesh/durable-put.ts";
import { benchCircles } from "./encryption/circles.ts";
import { benchEncryption } from "./encryption/encryption.ts";
import { benchFleet } from "./encryption/fleet.ts";
import { benchGroup } from "./encryption/group.ts";
import { benchNeighbours } from "./encryption/neighbours.ts";
import { benchPush } from "./encryption/push.ts";
import { benchOnline } from "./encryption/online.ts";
import { benchKeeper } from "./encryption/keeper.ts";
import { benchFiles } from "./mesh/files.ts";
import { benchFirstContent } from "./first-content.ts";
import { benchFirstSync } from "./mesh/first-sync.ts";
import { benchGet } from "./mesh/get.ts";
import { benchGrpcFront } from "./consensus/grpc-front.ts";
import { benchHelp } from "./help.ts";
import { benchOrdered } from "./history/ordered.ts";
import { benchPast } from "./history/past.ts";
import { benchWindow } from "./history/window.ts";
import { benchIdle } from "./mesh/idle.ts";
import { benchShortJobs } from "./mesh/short-jobs.ts";
import { benchMembers } from "./mesh/members.ts";
import { benchMvcc } from "./consensus/mvcc.ts";
import { benchOpen } from "./mesh/open-large.ts";
import { benchPeers } from "./peers.ts";
import { benchPeople } from "./mesh/people.ts";
import { benchRaftCore } from "./consensus/raft-core.ts";
import { benchRaftLog } from "./consensus/raft-log.ts";
import { benchRaftNode } from "./consensus/raft-node.ts";
import { benchScale } from "./mesh/scale.ts";
import { benchSearch } from "./mesh/search.ts";
import { benchStores } from "./mesh/stores.ts";
import { benchTurns } from "./growth/turns.ts";
import { benchText } from "./mesh/text.ts";

const benches: Readonly<Record<string, () => Promise<void>>> = {
  put: benchDurablePut,
  get: benchGet,
  sync: benchFirstSync,
  turns: benchTurns,
  files: benchFiles,
  confirm: async () => await (await import("./growth/confirm.ts")).benchConfirm(),
  scale: benchScale,
  search: benchSearch,
  history: benchHistory,
  ordered: benchOrdered,
  text: benchText,
  members: benchMembers,
  children: benchChildren,
  people: benchPeople,
  encryption: benchEncryption,
  keeper: benchKeeper,
  fleet: benchFleet,
  online: benchOnline,
  group: benchGroup,
  circles: benchCircles,
  neighbours: benchNeighbours,
  admissions: benchAdmissions,
  push: benchPush,
  idle: benchIdle,
  stores: benchStores,
  open: benchOpen,
  jobs: benchShortJobs,
  browser: benchBrowser,
  page: benchFirstContent,
  visit: async () => await (await import("./visit/first-visit.ts")).benchFirstVisit(),
  help: benchHelp,
  cli: benchCli,
  raft: benchRaft,
  "raft-node": benchRaftNode,
  mvcc: benchMvcc,
  grpc: benchGrpcFront,
};

async function benchHistory(): Promise<void> {
  await benchPast();
  await benchWindow();
}

async function benchRaft(): Promise<void> {
  await benchRaftCore();
  await benchRaftLog();
}

const HELP = `Usage: pnpm bench [NAME ...]
       pnpm bench cluster [options]
       pnpm bench peers [options]
       pnpm bench app [options]
       pnpm bench tables [options]

Measures performance on this machine. Without a name it runs all benchmarks except cluster, peers, app and tables:
  ${Object.keys(benches).join(", ")}

With BENCH_BESIDE=CHECKOUT, put, sync, scale and visit also measure the version that is built there, and cluster compares with it instead of etcd.

cluster compares three members of Lattice with three of etcd:
  --quick          fewer rounds and requests
  --only PART      requests, load, failover, footprint, kubernetes, large, lists, counts or watches; or snapshots, which runs only when it is named
  --of NAME,NAME   compare two of etcd, lattice and lattice-native, or the path of another lattice.js
  --front native   compare lattice-native with lattice

peers compares bulk writes and the first sync with other libraries, which it installs with npm on first use:
  --of NAME,...    some of lattice, lattice-snapshot, hypercore, yjs, loro, automerge-repo and pouchdb (default: all)
  --count N        entries to write (default: 50000)
  --seconds N      stop writing early after N seconds (default: 3)
  --rounds N       take N turns each and print the medians (default: 1)
  --batches        leave out the single writes

app compares a list of issues in Chromium with other libraries, which it installs with npm on first use:
  --of NAME,...    some of lattice, tinybase and dexie (default: all)
  --quick          fewer issues, writes and rounds

tables follows rows through an encrypted team with a keeper, beside other libraries:
  --only JOB,...   some of these (default: all except others):
                     small, large   import, checkpoint, join, start and search 10,000 or 100,000 rows, beside SQLite
                     imports        20,000 and 100,000 rows with insertMany, and 20,000 in transactions and by the command
                     start          a program's first list of 100,000 rows, beside the previous release (run pnpm released first)
                     lists          the first query after a start, a new order by text, and page 30 of a live list
                     snapshot       each further row of a snapshot, in Node
                     page           join and reload in Chromium, beside SQLite-wasm and Dexie
                     grown          join 10,000 single writes of three people, beside Hypercore
                     empty          a program joins an empty team, beside the previous release
                     newcomer       first rows after 4,000 and 30,000 single writes, beside a join after a checkpoint
                     live           insert beside 100 live queries
                     lone           bytes at the keeper for one write between two nodes
                     totals         insert beside a live count for each of 3,000 cards
                     teams          open one of 30 teams
                     uploads        a message during 120 MB of photos, also on slow links
                     swift, kotlin  compile a native app, and join 10,000 rows
                     text           download a rich text, beside Yjs
                     others         10,000 rows in TinyBase and Loro
  --scale N        multiply the numbers of rows, writes and teams (default: 1)
  --rounds N       repeat short measurements, and reloads twice more, for a median (default: 3)
  --no-page        leave out Chromium
  --trace FILE     take the edits of the text from an editing trace: JSON with txns, each with patches`;

const wanted = process.argv.slice(2);
if (wanted.includes("--help")) console.log(HELP);
else await runWanted();

async function runWanted(): Promise<void> {
  console.log(`${cpus().length} cores, ${cpus()[0]?.model.trim() ?? "unknown"}, Node ${process.version}`);
  if (wanted[0] === "cluster") return benchCluster(wanted.slice(1));
  // These two load Vite, which few benchmarks need.
  if (wanted[0] === "tables") return (await import("./tables.ts")).benchTables(wanted.slice(1));
  if (wanted[0] === "app") return (await import("./app.ts")).benchApp(wanted.slice(1));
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
