/** Explains what keeps writes out of the state although there is a connection. */
import { counted, durationText, equalBytes, FUTURE_MS_MAX, toHex, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { roleName, type Role } from "@lattice/systemstore";
import { CLOCK_WRONG_MS } from "../limits.ts";
import { ok, problem, warning, type Step } from "./step.ts";

const EXAMPLES_MAX = 3;

/** The result of a comparison with a limited time. */
export type Compared = "same" | "different" | "busy" | "silent";

export function frontierStep(
  compared: Compared,
  { name, relay }: { name: string; relay: string | undefined },
): Step {
  switch (compared) {
    case "same":
      return ok("frontier", "both nodes hold the same writes");
    case "busy":
      return warning(
        "frontier",
        "the nodes are still exchanging writes",
        '"store sync" waits until they are done',
      );
    case "different":
      return warning(
        "frontier",
        "the nodes differ after a full exchange: somebody is writing, or one of them holds writes back",
        `if the next steps are fine, run "store why" on ${name}`,
      );
    case "silent":
      return problem(
        "frontier",
        `it does not answer${relay === undefined ? "" : ` through ${relay}`}; the connection may just have broken`,
        `try again in half a minute; if it stays so, run "node doctor" on ${relay === undefined ? name : `${relay} and ${name}`}`,
      );
  }
}

/** With `author`, looks only at that member's writes. */
export function parentsStep({ replica }: Store, author?: PubKey): Step {
  const count = author === undefined ? replica.floating.count : replica.floating.countOf(author);
  if (count === 0) return ok("parents", "no write is held back");
  const details = Iterator.from(replica.floating.all())
    .filter(({ intention }) => author === undefined || equalBytes(intention.author, author))
    .take(EXAMPLES_MAX)
    .map(({ intention }) => `${toHex(intention.hash).slice(0, 12)}: ${replica.holdReason(intention)}`)
    .toArray();
  const remedy =
    'connect to a member that has what they wait for, or correct the clock; "debug floating" lists them';
  return { ...problem("parents", `${counted(count, "write is", "writes are")} held back`, remedy), details };
}

export function peerClockStep(aheadMs: number | undefined): Step {
  if (aheadMs === undefined) return ok("clock", "it has not told its time");
  if (Math.abs(aheadMs) < CLOCK_WRONG_MS) return ok("clock", "the clocks agree");
  const text = `its clock is ${durationText(aheadMs)} ${aheadMs > 0 ? "ahead of" : "behind"} this one`;
  const remedy = "correct the clock that is wrong";
  return Math.abs(aheadMs) > FUTURE_MS_MAX
    ? problem("clock", `${text}, so new writes wait`, remedy)
    : warning("clock", text, remedy);
}

interface OwnFacts {
  readonly role: Role;
  /** Undefined for an ordinary member. */
  readonly departure: { readonly kind: string; readonly text: string } | undefined;
  readonly clockWarnings: readonly string[];
}

/** The texts of the store's own problems say what to do. */
export function ownSteps(store: Store, { role, departure, clockWarnings }: OwnFacts): Step[] {
  const stopped = store.diskProblem ?? store.replica.projection.paused;
  const running = store.isRebuilding
    ? warning("projection", "the state is being rebuilt", '"store status" shows the progress')
    : ok("projection", "the state shows all writes");
  return [
    membershipStep(role, departure),
    parentsStep(store),
    clockWarnings.length === 0
      ? ok("clock", "no write waits for a clock")
      : problem("clock", clockWarnings.join("; ")),
    stopped === "" ? running : problem("projection", stopped),
  ];
}

function membershipStep(role: Role, departure: OwnFacts["departure"]): Step {
  if (departure?.kind === "leaving") return warning("membership", departure.text);
  if (departure !== undefined)
    return problem("membership", departure.text, 'ask an admin to run "peer readmit", or run "store delete"');
  if (roleName(role) !== "") return ok("membership", `this node has the role ${roleName(role)}`);
  return problem(
    "membership",
    "this node has not received its membership",
    "let it sync with the member that admitted it, or join with an invite",
  );
}
