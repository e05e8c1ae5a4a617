/**
 * Which tier runs which test files. CI runs all except those of soak-only.ts, and `pnpm verify` only the quick ones.
 * Each group is a project of vitest, and a file belongs to the first group that names it.
 */
import { globSync } from "node:fs";
import { root, toSlashes } from "../run.ts";
import { testsIn } from "./patterns.ts";
import { NOT_QUICK, QUICK } from "./quick-tests.ts";
import { SOAK_ONLY } from "./soak-only.ts";

/** The first tier that runs a file. CI also runs the files of `verify`. */
export type Tier = "verify" | "ci" | "soak";

export interface TestGroup {
  readonly name: string;
  readonly tier: Tier;
  readonly files: readonly string[];
  /** Files that match `files`, but belong to a later group. */
  readonly except?: readonly string[];
  /** Gives each file a process of its own. */
  readonly isIsolated?: boolean;
  /** Lets Vite load the sources instead of Node, so that a test can replace a module. */
  readonly usesVite?: boolean;
}

export const TEST_GROUPS: readonly TestGroup[] = [
  { name: "soak", tier: "soak", files: Object.keys(SOAK_ONLY) },
  {
    // These files replace a module, use the process's only tracer, or search the whole heap, which is large in a shared worker.
    name: "alone",
    tier: "ci",
    isIsolated: true,
    usesVite: true,
    files: [
      "packages/wire/grpc-front/test/native-call.test.ts",
      "packages/consensus/mvcc/test/key-counts.test.ts",
      "packages/net/test/frame-inbox.test.ts",
      "packages/runtime/test/open-tracing.test.ts",
      "packages/storage/test/sync.test.ts",
    ],
  },
  {
    // These files replace the global timers, and compare two runs. Timers that another file has left running would join
    // the simulation, and so would the real time that Vite takes for an `import()`.
    name: "deterministic",
    tier: "ci",
    isIsolated: true,
    files: ["packages/proof/sim/test/{circles,kernel,life,rows,table,year}.test.ts"],
  },
  { name: "quick", tier: "verify", files: QUICK, except: NOT_QUICK },
  // Vitest starts groups in alphabetical order, so CI ends with the shorter tests of the packages.
  { name: "end-to-end", tier: "ci", files: testsIn("test") },
  { name: "packages", tier: "ci", files: testsIn("{apps,examples,packages}/*/test", "packages/*/*/test") },
];

/** The flags that make vitest run a tier. */
export function projectsOf(tier: Tier): string[] {
  return TEST_GROUPS.filter((group) => group.tier === tier).map(({ name }) => `--project=${name}`);
}

export function filesOf(tier: Tier): string[] {
  return [...testFiles()].filter(([, group]) => group.tier === tier).map(([file]) => file);
}

/** All test files, each with its group. */
export function testFiles(): Map<string, TestGroup> {
  const groups = new Map<string, TestGroup>();
  for (const group of TEST_GROUPS) {
    const exclude = ["**/node_modules", ...(group.except ?? [])];
    const files = globSync(group.files, { cwd: root, exclude }).map(toSlashes);
    for (const file of files.filter((each) => !groups.has(each))) groups.set(file, group);
  }
  return groups;
}
