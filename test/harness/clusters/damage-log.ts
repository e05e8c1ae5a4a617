import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Flips a bit early in the log of a stopped member. Returns the path of that segment. */
export function damageLog(dataDirectory: string): string {
  const log = join(dataDirectory, "log");
  const segments = readdirSync(log).filter((name) => name.endsWith(".raft"));
  const path = join(log, segments.toSorted()[0]!);
  const bytes = readFileSync(path);
  bytes[700]! ^= 1;
  writeFileSync(path, bytes);
  return path;
}
