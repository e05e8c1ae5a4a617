/** What a keeper says about itself in the reply to a join. */
import { timeText } from "@lattice/kernel/internal";
import {
  advice,
  coded,
  LatticeError,
  reason,
  type ErrorCode,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { sync } from "@lattice/proto";

const DATE_MS_MAX = 8.64e15;

/** The newcomer gets its code and its text as they are. */
export class FaultRefusal extends LatticeError {
  readonly fault: sync.KeeperFault;

  constructor(code: ErrorCode, text: string, fault: sync.KeeperFault) {
    super(code, text);
    this.fault = fault;
  }
}

/** Completes a sentence that starts with the keeper's name. */
export function lossText({ restoredFromMs }: sync.KeeperFault): string {
  return restoredFromMs === undefined
    ? "has a damaged copy"
    : `was restored from a backup of ${timeText(Math.min(restoredFromMs, DATE_MS_MAX)).slice(0, -5)}Z`;
}

/** The problem of a refusal with this text. Without one, the warning for a newcomer that the keeper has admitted. */
export function faultReason(fault: sync.KeeperFault, peer: PubKey, refusal?: string): Reason {
  const keeper = `keeper ${shortForm(peer)}`;
  const fromMs = fault.restoredFromMs;
  const [before, ...after] = refusal?.split("try again") ?? [];
  const text =
    after.length === 1
      ? reason`${before!}${advice("retry", "try again")}${after[0]!}`
      : (refusal ??
        `${keeper} ${lossText(fault)}, so ${fromMs === undefined ? "some" : "later"} writes may be missing: they return when a device that has them is online`);
  return fromMs === undefined
    ? coded(fault.isDamaged === true ? "keeper-damaged" : "keeper-out-of-service", { keeper }, text)
    : coded("keeper-restored", { keeper, fromMs }, text);
}
