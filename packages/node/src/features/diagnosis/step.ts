import type { Reason } from "@lattice/model";

/** One step on the way of a write from another member into this node's state. */
export interface Step {
  readonly check:
    | "discovery"
    | "address"
    | "dial"
    | "identity"
    | "membership"
    | "frontier"
    | "parents"
    | "clock"
    | "projection";
  readonly verdict: "ok" | "warning" | "problem";
  readonly text: Reason;
  readonly details: Reason[];
  /** Empty if no action is needed. */
  readonly remedy: Reason;
}

export function ok(check: Step["check"], text: Reason): Step {
  return { check, verdict: "ok", text, details: [], remedy: "" };
}

export function warning(check: Step["check"], text: Reason, remedy: Reason = ""): Step {
  return { check, verdict: "warning", text, details: [], remedy };
}

export function problem(check: Step["check"], text: Reason, remedy: Reason = ""): Step {
  return { check, verdict: "problem", text, details: [], remedy };
}
