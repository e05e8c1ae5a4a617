/**
 * The refusal to replace a member that is running. A member with a damaged log has closed its peer port before
 * it asks, so the request comes from a copy of the running member's directory.
 */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import type { MemberId } from "@lattice/raft";
import type { MonotonicClock } from "@lattice/raft-node";
import { replaceFile } from "@lattice/storage";
import { COPY_REFUSAL_GAP_MS, COPY_REFUSALS } from "../limits.ts";
import { idText } from "../member/start/identity.ts";
import { barStarts } from "../recovery/recovery-file.ts";

const REFUSAL = "still-answers";

export const COPY_ADVICE: string =
  `to move the member, stop it there, and copy its directory again; for a new member, use ` +
  `"lattice cluster member add" and an empty directory; if the original is lost, delete recovery.json here`;

/** The code allows a retry, because the refusing member may not have noticed yet that a connection is lost. */
export function stillAnswersError(member: MemberId): LatticeError {
  const text =
    `member ${idText(member)} still answers the others, so it keeps its place: if this is a copy of its directory, ` +
    `stop this process, and use "lattice cluster member add" and an empty directory for a new member`;
  return new LatticeError("unavailable", text, { details: { refusal: REFUSAL } });
}

export function isStillAnswering({ details }: LatticeError): boolean {
  return details["refusal"] === REFUSAL;
}

/**
 * Counts these refusals. A copy that kept asking, even in a later process, would take the original's place when that
 * restarts. A member that has crashed is refused too, but only until the others notice the lost connection.
 *
 * The count is kept in `refusals.json`, because a supervisor may restart the process before the count is full.
 */
export class CopyDetector {
  readonly #directory: string;
  readonly #path: string;
  readonly #clock: Pick<MonotonicClock, "nowMs">;
  #count = 0;
  #countedAtMs = -Infinity;

  constructor(directory: string, clock: Pick<MonotonicClock, "nowMs">) {
    this.#directory = directory;
    this.#path = join(directory, "refusals.json");
    this.#clock = clock;
    this.#load();
  }

  /** After too many refusals, it bars later starts, and returns the error with which this member must stop. */
  refused(): LatticeError | undefined {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#countedAtMs < COPY_REFUSAL_GAP_MS) return undefined;
    this.#countedAtMs = nowMs;
    this.#count += 1;
    if (this.#count < COPY_REFUSALS) {
      this.#save();
      return undefined;
    }
    barStarts(this.#directory, "copy");
    this.reset();
    return copyError(this.#directory);
  }

  /** Call it when the member hears a leader, which no copy does. */
  reset(): void {
    if (this.#count === 0) return;
    this.#count = 0;
    this.#save();
  }

  #load(): void {
    try {
      const { count, atMs } = JSON.parse(readFileSync(this.#path, "utf8")) as { count: number; atMs: number };
      if (!Number.isInteger(count) || !Number.isFinite(atMs)) return;
      this.#count = count;
      // Only the date is comparable between processes.
      this.#countedAtMs = this.#clock.nowMs() - Math.max(0, Date.now() - atMs);
    } catch {
      // Most members were never refused, and a damaged count begins again.
    }
  }

  #save(): void {
    try {
      if (this.#count === 0) rmSync(this.#path, { force: true });
      else replaceFile(this.#path, `${JSON.stringify({ count: this.#count, atMs: Date.now() })}\n`);
    } catch {
      // The disk is full. This process still counts.
    }
  }
}

export function copyError(directory: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${directory} is a copy, because its member kept answering the others from another process: ${COPY_ADVICE}`,
  );
}
