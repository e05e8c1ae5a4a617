/** Which tier runs which test files. Each group is a project of vitest, and a file belongs to the first group that names it. */
import { globSync } from "node:fs";
import { root, toSlashes } from "../run.ts";

export type Tier = "verify" | "ci" | "soak";

export interface TestGroup {
  readonly name: string;
  readonly tier: Tier;
  readonly files: readonly string[];
  /** Gives each file a process of its own. */
  readonly isIsolated?: boolean;
}

const testsIn = (...folders: readonly string[]): string[] =>
  folders.map((folder) => `${folder}/**/*.test.ts`);

const named = (folder: string, names: string): string[] =>
  names.split(" ").map((name) => `${folder}/${name}.test.ts`);

export const TEST_GROUPS: readonly TestGroup[] = [
  {
    name: "docs-and-plans",
    tier: "verify",
    files: [
      ...named(
        "test/docs",
        "readme first-program cluster-readme apps comment-examples console-blocks documents paths tutorial",
      ),
      ...testsIn("test/repo", "test/vectors"),
      "packages/proof/sim/test/regressions.test.ts",
    ],
  },
  {
    // They replace a module, use the process's only tracer, or search the whole heap, which is large in a shared worker.
    name: "alone",
    tier: "ci",
    isIsolated: true,
    files: [
      "packages/wire/grpc-front/test/native-call.test.ts",
      "packages/consensus/mvcc/test/key-counts.test.ts",
      "packages/net/test/frame-inbox.test.ts",
      "packages/runtime/test/open-tracing.test.ts",
      "packages/storage/test/sync.test.ts",
    ],
  },
  {
    // CI runs the rest of their folders, but its budget has no room for these.
    name: "long",
    tier: "soak",
    files: [
      ...named("packages/keeper/test", "damage accounts/stand-ins return"),
      "packages/runtime/test/hung-backup.test.ts",
      ...named("packages/sdk", "app/test/docs/people react/test/docs"),
      ...named("apps/cli/test", "keepers/hosting people/account-backup people/team-ids people/words"),
    ],
  },
  {
    // CI's list. budget.ts limits it, so adding a file may mean removing another.
    name: "listed",
    tier: "ci",
    files: [
      // Real sockets and disks.
      ...testsIn("packages/{net,storage,files,keeper,keeper-fleet,runtime,bindings}/test"),
      ...testsIn("packages/wire/{http,grpc-front}/test", "packages/consensus/{raft-log,raft-net}/test"),
      ...named("packages/proof/testkit/test", "libp2p lmdb-storage grpc-channel"),
      ...named("packages/wire", "rpc/test/grpc-server rpc/test/client system/test/semaphores"),
      ...named("packages/sdk/app/test", "account folder keeper team"),
      "packages/sdk/handle/test/edges.test.ts",
      ...named("packages/proof/sim/test", "pairs parts transport"),
      ...testsIn("apps/{cli,create}/test"),
      // Clusters.
      "packages/consensus/raft-node/test/tcp.test.ts",
      ...named("packages/consensus/cluster/test", "http/gateway import/import restore/snapshots"),
      ...named("packages/consensus/cluster/test/member", "keys membership repair versions"),
      ...named("packages/consensus/cluster/test", "server/auth-bypass server/transcripts watch/*"),
      // Processes and browsers.
      ...named("test", "crash/crash cluster/compat/compat reach/second-machine keeper/in-fleet/processes"),
      ...named("test/docs", "readme-terminal machines-document site/site"),
      ...named("test/e2e", "files zip-file"),
      ...named("test/released", "data-of-* mesh"),
      ...named("test/packaging", "browser-bundle git-dependency package-*"),
      ...named("test/web", "tracker/starter member/vectors page/home"),
    ],
  },
  {
    // A file that starts a process, a browser or a cluster belongs here, unless CI's list names it.
    name: "system",
    tier: "soak",
    files: [
      ...testsIn("test", "examples/*/test", "packages/{sdk/vite,proof/sim}/test"),
      ...testsIn(
        "packages/consensus/cluster/test/{client,etcd,http,import,member,repair,restore,server,warnings}",
      ),
      "packages/consensus/cluster/test/readme.test.ts",
    ],
  },
  {
    name: "in-process",
    tier: "verify",
    files: testsIn("packages/{*,{consensus,proof,sdk,types,wire}/*}/test", "apps/*/test"),
  },
];

/** The flags that make vitest run a tier. */
export function projectsOf(tier: Tier): string[] {
  return TEST_GROUPS.filter((group) => group.tier === tier).map(({ name }) => `--project=${name}`);
}

export function filesOf(tier: Tier): string[] {
  return [...testFiles()].flatMap(([file, own]) => (own === tier ? file : []));
}

/** All test files, with their tiers. */
export function testFiles(): Map<string, Tier> {
  return new Map(
    TEST_GROUPS.toReversed().flatMap(({ files, tier }) =>
      globSync(files, { cwd: root, exclude: ["**/node_modules"] }).map((file) => [toSlashes(file), tier]),
    ),
  );
}
