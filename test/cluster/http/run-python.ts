import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";

/** Debian's packages are for Debian's Python, which need not be the first on PATH. */
export const PYTHON = "/usr/bin/python3";

/** Runs a script of this folder, and returns its output. */
export async function runPython(script: string, argument: string): Promise<string> {
  // Without the other variables of this process, no proxy applies.
  const env = { PYTHONPATH: process.env["PYTHONPATH"] };
  return (await promisify(execFile)(PYTHON, [join(import.meta.dirname, script), argument], { env })).stdout;
}
