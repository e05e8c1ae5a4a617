import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { testFiles, TEST_GROUPS } from "./scripts/tiers/test-groups.ts";

// Tests run against the sources of every package; only what starts the built binary needs a build first.
const conditions = ["@lattice/source", "node"];

// Many tests start programs from the sources. With this cache, they start in half the time.
process.env["NODE_COMPILE_CACHE"] ??= join(import.meta.dirname, "node_modules/.cache/node");

// Some tests run examples that listen on all interfaces. They must send nothing into this machine's network.
process.env["LATTICE_DISCOVERY"] = process.env["LATTICE_PORT_MAPPING"] = "off";

const groupsByFile = testFiles();

/** Node loads the sources itself, because Vite turns each use of an import into the call of a getter. */
const withoutVite = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [
    "--conditions=@lattice/source",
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
    projects: TEST_GROUPS.map((group) => ({
      extends: true,
      test: {
        name: group.name,
        include: [...groupsByFile.keys()].filter((file) => groupsByFile.get(file) === group),
        // Most time of a small test goes into loading the packages, so test files share their workers.
        isolate: group.isIsolated === true,
        ...(group.usesVite !== true && withoutVite),
      },
    })),
  },
});
