/** `recovery.json`: what `--force-new-cluster`, on this member or another, means for later starts, and whether they need it. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { memberId, type MemberId } from "@lattice/raft";
import { replaceFile } from "@lattice/storage";
import { system } from "@lattice/system";
import { idText } from "../member/start/identity.ts";

const STAGES = [
  // The next start finishes the recovery, with or without the flag, unless the data is damaged beyond repair.
  "begun",
  // The flag has been there at each start since, so it is ignored.
  "done",
  // The member has started without the flag, so the flag works again.
  "over",
  // Another member was forced. This one starts only with the flag.
  "left-behind",
  // Its own log gives another state than the majority's. It starts only with the flag.
  "outvoted",
  // The member runs in another process. This directory starts only with the flag.
  "copy",
  // It has founded a cluster of one in the place of a larger one. It starts only with the flag.
  "forgotten",
  // The member's directory has vanished from this path. Only a member that joins starts here.
  "lost",
] as const;

export interface Recovery {
  readonly stage: (typeof STAGES)[number];
  /** The members that this one has left behind. */
  readonly former: readonly MemberId[];
}

const NAME = "recovery.json";

/** Throws `failed-precondition` if the file is damaged. */
export function readRecovery(directory: string): Recovery | undefined {
  const path = join(directory, NAME);
  if (!existsSync(path)) return undefined;
  try {
    const json = JSON.parse(readFileSync(path, "utf8")) as { stage: unknown; former: string[] };
    const stage = STAGES.find((each) => each === json.stage);
    if (stage === undefined || !json.former.every((id) => /^[0-9a-f]{1,12}$/.test(id)))
      throw new Error("it has invalid fields");
    return { stage, former: json.former.map((id) => memberId(Number.parseInt(id, 16))) };
  } catch (cause) {
    const advice = "delete it, and start without --force-new-cluster";
    const text = `${path} is damaged (${LatticeError.from(cause).message}): ${advice}`;
    throw new LatticeError("failed-precondition", text, { cause });
  }
}

/** For a member that the old cluster replaces. It has never run alone, so it has left nobody behind. */
export function abandonRecovery(directory: string): void {
  if (readRecovery(directory)?.stage !== "begun") return;
  removeRecovery(directory);
}

export function removeRecovery(directory: string): void {
  rmSync(join(directory, NAME));
  system.sync(directory);
}

/** From now on, this member starts only with the flag. */
export function barStarts(
  directory: string,
  stage: Exclude<Recovery["stage"], "begun" | "done" | "over">,
): void {
  try {
    writeRecovery(directory, { stage, former: readRecovery(directory)?.former ?? [] });
  } catch {
    // The disk is full. The next start meets the same reason again.
  }
}

export function writeRecovery(directory: string, { stage, former }: Recovery): void {
  const content = { stage, former: former.map(idText) };
  replaceFile(join(directory, NAME), `${JSON.stringify(content, undefined, 2)}\n`);
}
