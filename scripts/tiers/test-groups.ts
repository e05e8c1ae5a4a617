/** The ending of a test file's name decides which tier runs it, and how. Each group is a project of vitest. */
import { globSync } from "node:fs";
import { root, toSlashes } from "../run.ts";

/** The first tier that runs a file. CI also runs the files of `verify`. */
export type Tier = "verify" | "ci" | "soak";

export interface TestGroup {
  readonly name: string;
  readonly tier: Tier;
  /** A file belongs to the first group with its ending. */
  readonly ending: string;
  /** Gives each file a process of its own. */
  readonly isIsolated?: boolean;
  /** Lets Vite load the sources instead of Node, so that a test can replace a module. */
  readonly usesVite?: boolean;
}

export const TEST_GROUPS: readonly TestGroup[] = [
  // These files start processes or browsers, need Linux, or take more than about two seconds.
  { name: "ci", tier: "ci", ending: ".ci.test.ts" },
  // These replace the global timers, use the process's only tracer, or search the whole heap. Another file would disturb them.
  { name: "alone", tier: "ci", ending: ".alone.test.ts", isIsolated: true },
  { name: "mocked", tier: "ci", ending: ".mocked.test.ts", isIsolated: true, usesVite: true },
  // These take over two minutes alone, or need a heavy program. Each says which in its first comment.
  { name: "soak", tier: "soak", ending: ".soak.test.ts" },
  // All others are quick, and need nothing but Node, on Linux, macOS or Windows.
  { name: "quick", tier: "verify", ending: ".test.ts" },
];

const TEST_FOLDERS = ["test", "{apps,examples,packages}/*/test", "packages/*/*/test"];

/** The flags that make vitest run a tier. */
export function projectsOf(tier: Tier): string[] {
  return TEST_GROUPS.filter((group) => group.tier === tier).map(({ name }) => `--project=${name}`);
}

export function filesOf(tier: Tier): string[] {
  return [...testFiles()].filter(([, group]) => group.tier === tier).map(([file]) => file);
}

/** All test files, each with its group. */
export function testFiles(): Map<string, TestGroup> {
  const patterns = TEST_FOLDERS.map((folder) => `${folder}/**/*.test.ts`);
  const files = globSync(patterns, { cwd: root, exclude: ["**/node_modules"] }).map(toSlashes);
  return new Map(files.map((file) => [file, TEST_GROUPS.find(({ ending }) => file.endsWith(ending))!]));
}
