import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";

// Tests run against the sources of every package; only what starts the built binary needs a build first.
const conditions = ["@lattice/source", "node", "import", "default"];

// Many tests start programs from the sources. With this cache, they start in half the time.
process.env["NODE_COMPILE_CACHE"] ??= join(import.meta.dirname, "node_modules/.cache/node");

// Some tests run examples that listen on all interfaces. They must send nothing into this machine's network.
process.env["LATTICE_DISCOVERY"] = process.env["LATTICE_PORT_MAPPING"] = "off";

const packages = "packages/*/test/**/*.test.ts";
const product = [
  ...["apps/*/test/**/*.test.ts", "examples/*/test/**/*.test.ts"],
  ...["bench/test/**/*.test.ts", "test/**/*.test.ts"],
];
/** They replace a module, or use the process's only tracer. */
const alone = [
  "packages/grpc-front/test/native-call.test.ts",
  "packages/mvcc/test/key-counts.test.ts",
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
  setupFiles: ["test/set-up-worker.ts"],
};

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // A guard against tests that hang, not a limit of speed: machines are shared and sometimes slow.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // Many tests wait for processes and elections, so a core has time for more than one file.
    maxWorkers: Math.max(4, availableParallelism()),
    projects: [
      { extends: true, test: { name: "packages", include: [packages], exclude: alone, ...shared } },
      { extends: true, test: { name: "alone", include: alone } },
      { extends: true, test: { name: "product", include: product, ...shared } },
    ],
  },
});
