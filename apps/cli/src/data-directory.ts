/** Where a node keeps its data. This duplicates rules of the runtime, because loading a node only for a path would be slow. A test compares them. */
import { homedir, platform } from "node:os";
import { isAbsolute, join } from "node:path";

export function defaultDataDirectory(env: NodeJS.ProcessEnv): string {
  const { LATTICE_DATA: own = "", XDG_DATA_HOME: shared = "" } = env;
  if (own !== "") return own;
  if (platform() === "darwin") return join(homedir(), "Library", "Application Support", "lattice");
  return join(isAbsolute(shared) ? shared : join(homedir(), ".local", "share"), "lattice");
}

export function socketPath(dataDirectory: string): string {
  return join(dataDirectory, "lattice.sock");
}
