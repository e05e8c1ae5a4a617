/** Draws one conclusion from the steps that the node has checked. */
import type { daemon } from "@lattice/proto";
import type { Standing } from "./standing.ts";

export interface Conclusion {
  readonly tone: "good" | "warning" | "problem" | "plain";
  /** Completes a sentence that starts with the member's name. */
  readonly text: string;
  /** The step that gives the cause and the remedy. */
  readonly step?: daemon.WhyStep;
}

const FAILURES: Readonly<Record<string, string>> = {
  address: "is unreachable",
  dial: "is unreachable",
  identity: "is no longer at its address",
  membership: "refuses to sync with this device",
  frontier: "has not finished syncing",
  parents: "has writes that this device holds back",
  clock: "disagrees about the time",
  projection: "shows different data",
};

/** Until `reply` arrives, the node's last attempt counts. */
export function conclude({ peer, kind, text }: Standing, reply: daemon.WhyReply | undefined): Conclusion {
  const steps = reply === undefined ? [peer.problem ?? []].flat() : (reply.members[0]?.steps ?? []);
  for (const tone of ["problem", "warning"] as const) {
    // A member that is not discovered may still be reachable, so a later step has the answer.
    const step = steps.find(({ verdict, check }) => verdict === tone && check !== "discovery");
    if (step !== undefined) {
      const isExpected = kind === "partial" && tone === "warning";
      return { tone, step, text: isExpected ? text : (FAILURES[step.check] ?? "does not sync") };
    }
    const own = reply?.steps.find(({ verdict }) => verdict === tone);
    if (own !== undefined)
      return { tone, step: own, text: "may not sync, because this device has a problem" };
  }
  if (reply === undefined) return { tone: "plain", text };
  return kind === "complete"
    ? { tone: "good", text: "is connected and has every write" }
    : { tone: kind === "partial" ? "plain" : "warning", text: `is connected, but ${text}` };
}
