import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, onTestFinished } from "vitest";

/** Creates a directory that is removed when the current test has finished. */
export function temporaryDirectory(parent = tmpdir()): string {
  return createIn(parent, onTestFinished);
}

/** Creates a directory for all tests of a file or a `describe`. Call it outside of tests and hooks. */
export function suiteDirectory(): string {
  return createIn(tmpdir(), afterAll);
}

function createIn(parent: string, atEnd: (remove: () => void) => void): string {
  const path = mkdtempSync(join(parent, "lattice-"));
  atEnd(() => rmSync(path, { recursive: true, force: true }));
  return path;
}
