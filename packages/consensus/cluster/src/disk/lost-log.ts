/** A log that is missing as a whole opens like a new one, so only `cluster.json` shows the loss. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import type { MemberFile } from "../member/start/member-file.ts";

/** Throws `corrupt`, because the member has forgotten its votes and entries. */
export function refuseLostLog(directory: string, { hasLog }: MemberFile): void {
  if (hasLog !== true || holdsLog(directory)) return;
  throw new LatticeError(
    "corrupt",
    `${join(directory, "log")} is missing or empty, but this member has run before: mount its disk, or restore a ` +
      `snapshot if it is the only member`,
  );
}

export function holdsLog(directory: string): boolean {
  const log = join(directory, "log");
  return existsSync(log) && readdirSync(log).some((name) => name.endsWith(".raft"));
}
