import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";

// Tests run against the sources of every package; only what starts the built binary needs a build first.
const conditions = ["@lattice/source", "node", "import", "default"];

// Many tests start programs from the sources. With this cache, they start in half the time.
process.env["NODE_COMPILE_CACHE"] ??= join(import.meta.dirname, "node_modules/.cache/node");

// Some tests run examples that listen on all interfaces. They must send nothing into this machine's network.
process.env["LATTICE_DISCOVERY"] = process.env["LATTICE_PORT_MAPPING"] = "off";

const testsIn = (...folders: string[]): string[] => folders.map((folder) => `${folder}/**/*.test.ts`);

/** An `exclude` replaces the default. Without this, the search for tests follows the links between packages for minutes. */
const installed = "**/node_modules/**";
const packages = testsIn("packages/{*,consensus/*,types/*}/test");
/** Their subject is a real socket, disk or process, or a long random search. */
const slow = [
  ...testsIn("packages/{net,storage,files,keeper,http,runtime,sim}/test"),
  ...testsIn("packages/consensus/{raft-log,raft-net,raft-node,grpc-front,cluster}/test"),
  "packages/{testkit/test/{libp2p,lmdb-storage},rpc/test/{grpc-server,client}}.test.ts",
  "packages/{{*,types/*}/test/contract,testkit/test/{describe-store,readme},kernel/test/repair/damage}.test.ts",
  "packages/{app/test/keeper,vite/test/keeper-plugin}.test.ts",
  // Teams of nodes that stop and start again on their disks.
  "packages/node/test/{startup,features/{returns,members,life-cycle,copy-store}}.test.ts",
];
/** The command, the page, the examples and the documents. */
const product = testsIn("{apps,examples}/*/test", "test");
/** Killed processes, fuzzing, browsers, networks, etcd, other languages, older releases, and the longest simulations. */
const system = [
  ...testsIn(
    "test/{e2e,web,reach,crash,released,cluster,fuzz,packaging/image}",
    "packages/storage/test/faults",
  ),
  "test/docs/{clients,cluster-readme}.test.ts",
  "packages/sim/test/{churn,life,seen,search}.test.ts",
];
/** They replace a module, use the process's only tracer, or search the whole heap, which is large in a shared worker. */
const alone = [
  "packages/consensus/grpc-front/test/native-call.test.ts",
  "packages/consensus/mvcc/test/key-counts.test.ts",
  "packages/net/test/frame-inbox.test.ts",
  "packages/runtime/test/open-tracing.test.ts",
  "packages/storage/test/sync.test.ts",
];

/**
 * Most time of a small test goes into loading the packages, so test files share their workers. Node loads the sources
 * itself, because Vite turns each use of an import into the call of a getter.
 */
const shared = {
  isolate: false,
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [
    "--conditions=@lattice/source",
    // The generated code contains enums.
    "--experimental-transform-types",
    "--disable-warning=ExperimentalWarning",
    // A worker keeps all packages loaded, which each full collection walks through. So it collects less often.
    "--min-semi-space-size=32",
    "--initial-old-space-size=512",
    "--external-memory-accounted-in-global-limit",
  ],
};

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // A guard against tests that hang, not a limit of speed: machines are shared and sometimes slow.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    setupFiles: ["test/set-up-worker.ts"],
    // Many tests wait for processes and elections, so a core has time for more than one file.
    maxWorkers: Math.max(4, availableParallelism()),
    projects: [
      {
        extends: true,
        test: { name: "in-process", include: packages, exclude: [installed, ...slow, ...alone], ...shared },
      },
      {
        extends: true,
        test: { name: "slow", include: slow, exclude: [installed, ...alone, ...system], ...shared },
      },
      { extends: true, test: { name: "alone", include: alone } },
      {
        extends: true,
        test: { name: "product", include: product, exclude: [installed, ...system], ...shared },
      },
      { extends: true, test: { name: "system", include: system, ...shared } },
    ],
  },
});
