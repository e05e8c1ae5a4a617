/**
 * Reduces the memory of a cluster member by a third, by changing how glibc allocates memory. By default,
 * glibc keeps one arena per thread. It also raises its threshold for memory-mapped blocks as soon as a large
 * one is freed, and then returns little memory to the system. glibc reads its settings only at startup, so
 * the process re-executes itself with the same id, streams and arguments before it loads anything else.
 */
import * as nodeModule from "node:module";
import { join } from "node:path";
import process from "node:process";

const SETTINGS: Readonly<Record<string, string>> = {
  MALLOC_ARENA_MAX: "1",
  MALLOC_MMAP_THRESHOLD_: "131072",
  MALLOC_TRIM_THRESHOLD_: "262144",
};

const V8_FLAGS = [
  // A single put leaves about 26 kB of garbage. With V8's own settings, more than one in a hundred would wait for a
  // collection, which doubles the 99th percentile.
  "--min-semi-space-size=8",
  "--minor-gc-task-trigger=98",
  // V8 collects young objects when their buffers reach a multiple of this size. Otherwise long answers would cause full
  // collections.
  "--scavenger-max-new-space-capacity-mb=8",
  // Only a full collection frees the entries of a compacted log. V8 would let four times the heap pile up first.
  "--heap-growing-percent=80",
  // Objects of a batch would be taken for long-lived ones.
  "--no-allocation-site-pretenuring",
  // On a busy machine, a collection would wait for helper threads that are not running.
  "--no-parallel-scavenge",
  // A write runs hundreds of functions once each, which are several times slower until V8 has optimized them. With V8's own
  // settings, that takes tens of thousands of writes.
  "--invocation-count-for-maglev=20",
  "--minimum-invocations-after-ic-update=10",
  "--invocation-count-for-turbofan=2000",
  // The first optimizer would compile the same functions again for each caller, while requests wait for the processor.
  "--no-maglev-inlining",
];

/** Does not return if the process re-executes itself. Existing glibc settings of the user take precedence. */
export async function settleServerMemory(argv: readonly string[]): Promise<void> {
  const isServer = argv[0] === "cluster" && argv[1] === "start";
  if (!isServer || process.platform !== "linux" || typeof process.execve !== "function") return;
  if (Object.keys(SETTINGS).some((name) => process.env[name] !== undefined)) return;
  const { knownV8Flags } = await import("./known-v8-flags.ts");
  const words = [process.execPath, ...knownV8Flags(V8_FLAGS), ...process.execArgv, ...process.argv.slice(1)];
  try {
    process.execve(process.execPath, words, { ...process.env, ...SETTINGS, ...ownCompileCache() });
  } catch {
    // The member works without these settings, too.
  }
}

/**
 * A member changes a flag of V8, and V8 rejects code that was cached with other flags. In a shared cache, members and
 * commands would keep replacing each other's entries.
 */
function ownCompileCache(): Record<string, string> {
  const shared = nodeModule.getCompileCacheDir();
  return shared === undefined ? {} : { NODE_COMPILE_CACHE: join(shared, "member") };
}
