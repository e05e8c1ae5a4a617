import { open } from "node:fs/promises";
import { toWriteError } from "./fault.ts";

/** Makes a database file durable without blocking the event loop. Throws `disk-full` or `internal`. */
export async function syncInBackground(path: string): Promise<void> {
  try {
    const file = await open(path, "r+");
    try {
      await file.sync();
    } finally {
      await file.close();
    }
  } catch (error) {
    throw toWriteError(error, { file: path });
  }
}
