import { system } from "@lattice/system";
import { toWriteError } from "../fault.ts";

/** The limit of concurrent syncs. Each takes a descriptor, and a node closes all its stores at once. */
const AT_ONCE_MAX = 16;

let runningCount = 0;
const waiting: (() => void)[] = [];

/** Makes a file, or the entries of a directory, durable without blocking the event loop. Throws `disk-full` or `internal`. */
export async function syncInBackground(path: string): Promise<void> {
  if (runningCount < AT_ONCE_MAX) runningCount += 1;
  else await new Promise<void>((resolve) => waiting.push(resolve));
  try {
    await system.syncInBackground(path);
  } catch (error) {
    throw toWriteError(error, { file: path });
  } finally {
    const next = waiting.shift();
    if (next) next();
    else runningCount -= 1;
  }
}
