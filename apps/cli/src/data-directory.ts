/** Where a node keeps its data. This repeats two names of the runtime, because loading a node only for a path would be slow. A test compares them. */
import { join } from "node:path";
import { system } from "@lattice/system/basics";

export function defaultDataDirectory(env: NodeJS.ProcessEnv): string {
  return env["LATTICE_DATA"] || join(system.dataHome(env), "lattice");
}

export function socketPath(dataDirectory: string): string {
  return join(dataDirectory, "lattice.sock");
}
