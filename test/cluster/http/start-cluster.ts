/** Starts clusters of real processes for one test. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { lattice, TestCluster, type ServerProgram } from "../../../packages/testkit/src/clusters/index.ts";

const LATTICE = lattice(join(import.meta.dirname, "../../../apps/cli/dist/lattice.js"));

/** Removed when the test has finished. */
export function testDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "lattice-http-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true, maxRetries: 10 }));
  return directory;
}

export function startCluster(size: number, program: ServerProgram = LATTICE): Promise<TestCluster> {
  return TestCluster.start({ program, size, directory: testDirectory() });
}
