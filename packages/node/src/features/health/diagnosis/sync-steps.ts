/** Explains what keeps writes out of the state although there is a connection. */
import {
  advice,
  counted,
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  joinReasons,
  reason,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { blockReason } from "@lattice/kernel/internal";
import { roleName, type Role } from "@lattice/systemstore";
import { CLOCK_WRONG_MS } from "../../../limits.ts";
import { ok, problem, warning, type WholeFinding } from "@lattice/model/internal/finding";
import { shortHash } from "@lattice/model/internal/short-form";

const EXAMPLES_MAX = 3;

/** The result of a comparison with a limited time. */
export type Compared = "same" | "different" | "busy" | "apart" | "silent";

export function frontierStep(
  compared: Compared,
  { name, relay }: { name: string; relay: string | undefined },
): WholeFinding {
  switch (compared) {
    case "same":
      return ok("frontier", "both nodes hold the same writes");
    case "busy":
      return warning(
        "frontier",
        "the nodes are still exchanging writes",
        reason`${advice("sync", "sync")} to wait until they are done`,
      );
    case "different":
      return warning(
        "frontier",
        "the nodes differ after a full exchange: somebody is writing, or one of them holds writes back",
        reason`if the next steps are fine, ${advice("diagnose-sync", "check the sync")} on ${name}`,
      );
    case "apart":
      return problem(
        "frontier",
        "the nodes are on different checkpoints, and exchange no writes until one has switched",
        reason`if that lasts, ${advice("diagnose-node", "look for problems")} here and on ${name}`,
      );
    case "silent":
      return problem(
        "frontier",
        `it does not answer${relay === undefined ? "" : ` through ${relay}`}; the connection may just have broken`,
        reason`try again in half a minute; if it stays so, ${advice("diagnose-node", "look for problems")} on ${relay === undefined ? name : `${relay} and ${name}`}`,
      );
  }
}

/** With `author`, looks only at that member's writes. */
export function parentsStep({ history: { floating } }: Store, author?: PubKey): WholeFinding {
  const count = floating.count(author);
  if (count === 0) return ok("parents", "no write is held back");
  const details = Iterator.from(floating.all())
    .filter((intention) => author === undefined || equalBytes(intention.author, author))
    .take(EXAMPLES_MAX)
    .map((intention) => `${shortHash(intention.hash)}: ${floating.reason(intention)}`)
    .toArray();
  const remedy = reason`connect to a member that has what they wait for, or correct the clock; see ${advice("show-held-writes", "the floating writes")}`;
  return { ...problem("parents", `${counted(count, "write is", "writes are")} held back`, remedy), details };
}

export function peerClockStep(aheadMs: number | undefined): WholeFinding {
  if (aheadMs === undefined) return ok("clock", "it has not told its time");
  if (Math.abs(aheadMs) < CLOCK_WRONG_MS) return ok("clock", "the clocks agree");
  const text = `its clock is ${durationText(aheadMs)} ${aheadMs > 0 ? "ahead of" : "behind"} this one`;
  const remedy = "correct the clock that is wrong";
  return Math.abs(aheadMs) > FUTURE_MS_MAX
    ? problem("clock", `${text}, so new writes wait`, remedy)
    : warning("clock", text, remedy);
}

interface OwnFacts {
  /** Undefined for an ordinary member. */
  readonly departure: { readonly kind: string; readonly text: string } | undefined;
  readonly clockWarnings: readonly Reason[];
}

/** The texts of the store's own problems say what to do. */
export function ownSteps(store: Store, { departure, clockWarnings }: OwnFacts): WholeFinding[] {
  const stopped = store.gate.find("disk-full") ?? store.gate.find("needs-update");
  const running = store.gate.find("rebuilding")
    ? warning(
        "projection",
        "the state is being rebuilt",
        reason`${advice("show-status", "the status of the store")} shows the progress`,
      )
    : ok("projection", "the state shows all writes");
  return [
    membershipStep(store.roster.roleOf(), departure),
    parentsStep(store),
    clockWarnings.length === 0
      ? ok("clock", "no write waits for a clock")
      : problem("clock", joinReasons(clockWarnings, "; ")),
    stopped === undefined ? running : problem("projection", blockReason(stopped)),
  ];
}

function membershipStep(role: Role, departure: OwnFacts["departure"]): WholeFinding {
  if (departure?.kind === "leaving") return warning("membership", departure.text);
  if (departure !== undefined)
    return problem(
      "membership",
      departure.text,
      reason`${advice("ask-readmission", "ask an admin to readmit this node")}, or ${advice("delete-store", "delete the store")}`,
    );
  if (roleName(role) !== "") return ok("membership", `this node has the role ${roleName(role)}`);
  return problem(
    "membership",
    "this node has not received its membership",
    "let it sync with the member that admitted it, or join with an invite",
  );
}
