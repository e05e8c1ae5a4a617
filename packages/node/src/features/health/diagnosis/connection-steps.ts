/** Explains how a member is connected, or why it is not. Pure. */
import { OUTDATED, REMOVED } from "@lattice/sync";
import { advice, counted, durationText, reason, type PubKey } from "@lattice/model";
import { type DialAttempt, type DialFailure, parseEndpoint, scopeOf } from "@lattice/net";
import type { PeeringFailure, PeeringStatus } from "../../../sessions/peering.ts";
import { ok, problem, warning, type WholeFinding } from "@lattice/model/internal/finding";
import { RESTORED_KEEPER_ADVICE } from "../../history/recovery/restored-keeper-advice.ts";

export interface ConnectionFacts extends Omit<PeeringStatus, "session"> {
  readonly name: string;
  readonly nameOf: (member: PubKey) => string;
  readonly isConnected: boolean;
  readonly isPage?: boolean;
  readonly isKeeper?: boolean;
  /** The store is a child that the member does not have, although it syncs the root. */
  readonly lacksChild?: boolean;
  readonly hasDiscovery: boolean;
  readonly isNearby: boolean;
  /** Connected members that are connected to this one. */
  readonly neighbours: readonly { readonly peer: PubKey; readonly relays: boolean }[];
  readonly addresses: readonly string[];
  /** The hosts at which the member has been seen. */
  readonly seenAt: readonly (string | undefined)[];
  /** Addresses that this node may not dial. */
  readonly ignored: readonly string[];
  /** Why a relayed member has no direct path. */
  readonly obstacle: string | undefined;
}

const CONNECT = reason`${advice("connect", "connect to it")} with an address from ${advice("show-its-node", "its status")}`;
const ELSEWHERE = reason`forward its port and ${advice("connect", "connect to it")}, or add a member that both can reach`;

export function routeText(facts: ConnectionFacts): string {
  const { isConnected, route, nextTryInMs, nameOf, neighbours, failure } = facts;
  if (facts.lacksChild === true) return "online, without this store";
  if (!isConnected && failure?.kind === "refused" && failure.code === OUTDATED) return "needs an update";
  if (facts.isPage === true) {
    if (isConnected) return "page";
    const via = viaOf(facts);
    return via === undefined ? "page, offline" : `page, connected to ${via}`;
  }
  const next = nextTryInMs < 1_000 ? "trying now" : `next try in ${durationText(nextTryInMs)}`;
  if (!isConnected && failure?.kind === "closed" && failure.isDiskFull)
    return `waits for this node's disk, ${next}`;
  // A neighbour reports a member until it notices that the member has gone, so its word does not mean "online".
  if (!isConnected && neighbours.length > 0)
    return `unreachable, last seen by ${nameOf(neighbours[0]!.peer)}, ${next}`;
  if (!isConnected) return `offline, ${next}`;
  if (route?.kind === "relayed") return `through ${nameOf(route.relay)}`;
  return route?.scope === "public" ? "direct" : "same network";
}

/** Names the neighbour through which a page syncs, if it has no session with this node. */
export function viaOf({ isPage, isConnected, neighbours, nameOf }: ConnectionFacts): string | undefined {
  return isPage === true && !isConnected && neighbours.length > 0 ? nameOf(neighbours[0]!.peer) : undefined;
}

/** Without a connection, the last step is the one that fails. */
export function connectionSteps(facts: ConnectionFacts): WholeFinding[] {
  if (facts.lacksChild === true)
    return [
      ok("dial", "it is online, and syncs the root store"),
      warning(
        "frontier",
        "it does not keep this child store, or does not have it open yet",
        reason`see ${advice("show-children", "the chosen children")} and ${advice("list-stores", "the list of stores")} on ${facts.name}`,
      ),
    ];
  // Pages come and go, and this node can do nothing about it.
  if (
    facts.isPage === true &&
    !facts.isConnected &&
    !["refused", "fault"].includes(facts.failure?.kind ?? "")
  ) {
    const via = viaOf(facts);
    if (via !== undefined) return [ok("dial", `it is a page, which is connected to ${via}`)];
    return [warning("dial", "it is a page, which syncs when it connects to a node")];
  }
  const steps = [discovery(facts), address(facts)];
  if (facts.isConnected)
    return [
      ...steps,
      connected(facts),
      ok("identity", "it has proved its key"),
      ok("membership", "both nodes know each other as members"),
    ];
  return steps[1]!.verdict === "problem" ? steps : [...steps, ...failed(facts, facts.failure)];
}

function discovery({
  isNearby,
  neighbours,
  nameOf,
  isConnected,
  hasDiscovery,
}: ConnectionFacts): WholeFinding {
  if (isNearby) return ok("discovery", "found on the local network");
  if (neighbours.length > 0)
    return ok("discovery", `it is connected to ${neighbours.map(({ peer }) => nameOf(peer)).join(", ")}`);
  if (isConnected) return ok("discovery", "it is online");
  return warning(
    "discovery",
    `no connected member sees it, and ${hasDiscovery ? "it was not found on the local network" : "this node does not search the local network"}`,
  );
}

function address({ addresses, ignored, isConnected, neighbours, failure }: ConnectionFacts): WholeFinding {
  const details = ignored
    .filter((each) => scopeOf(each) === "private")
    .map(
      (each) =>
        reason`${each}: not dialled, because it is private; within a VPN, ${advice("connect", "connect to it by hand")}`,
    );
  if (addresses.length > 0)
    return { ...ok("address", `${counted(addresses.length, "address", "addresses")} to dial`), details };
  const text = "no address of it can be dialled from here";
  const hasOtherRoute =
    isConnected || neighbours.length > 0 || (failure !== undefined && failure.kind !== "dial");
  return {
    ...(hasOtherRoute ? ok("address", text) : problem("address", text, ELSEWHERE)),
    details,
  };
}

function connected(facts: ConnectionFacts): WholeFinding {
  const { route, obstacle } = facts;
  if (route?.kind !== "relayed")
    return ok("dial", route === undefined ? "connected" : `${routeText(facts)}, at ${route.address}`);
  return {
    ...ok("dial", `${routeText(facts)}, encrypted end to end`),
    details: [obstacle === undefined ? "looking for a direct path" : `no direct path: ${obstacle}`],
  };
}

function failed(facts: ConnectionFacts, failure: PeeringFailure | undefined): WholeFinding[] {
  const { name } = facts;
  const reached = [ok("dial", "it answers"), ok("identity", "it has proved its key")];
  switch (failure?.kind) {
    case undefined:
      return [
        {
          ...problem(
            "dial",
            "it has not answered yet",
            reason`${advice("diagnose-member", "check this member alone")}, which waits for the result`,
          ),
          details: [...facts.addresses],
        },
      ];
    case "refused":
      if (failure.code === OUTDATED)
        return [...reached, problem("membership", failure.message, `update Lattice on ${name}`)];
      if (failure.code === REMOVED)
        return [
          ...reached,
          problem(
            "membership",
            failure.message,
            advice("ask-readmission", "ask an admin to readmit this node"),
          ),
        ];
      return [
        ...reached,
        problem(
          "membership",
          "it does not have this store open, or does not know this node as a member yet",
          facts.isKeeper === true
            ? RESTORED_KEEPER_ADVICE
            : reason`check ${advice("list-stores", "the list of stores")} on ${name}, and let it sync with an admin`,
        ),
      ];
    case "fault":
      return [
        ...reached,
        problem(
          "frontier",
          failure.message,
          reason`update Lattice on both nodes, and ${advice("verify", "verify the store")} on ${name}`,
        ),
      ];
    case "closed":
      if (failure.isDiskFull)
        return [
          ...reached,
          problem("frontier", failure.message!, "the sync resumes when this node can write again"),
        ];
      return [
        problem(
          "dial",
          failure.message ?? "the connection was lost",
          reason`this node reconnects by itself; if that keeps failing, ${advice("diagnose-node", "look for problems")} here and on ${name}`,
        ),
      ];
    case "dial":
      return failure.attempts === undefined
        ? [problem("dial", failure.message, `check that the node of ${name} runs`)]
        : failedDial(facts, failure.attempts);
  }
}

function failedDial(facts: ConnectionFacts, attempts: readonly DialAttempt[]): WholeFinding[] {
  const details = attempts.map(
    ({ way, text }) => reason`${typeof way === "string" ? way : `through ${facts.nameOf(way)}`}: ${text}`,
  );
  const direct = attempts.flatMap(({ way, failure }) => (typeof way === "string" ? { way, failure } : []));
  // A private address that has never worked may lead to any machine, even to this one.
  const conclusive = direct.filter(
    ({ way }) => scopeOf(way) === "public" || facts.seenAt.includes(parseEndpoint(way)?.host),
  );
  const failures = (conclusive.length > 0 ? conclusive : direct).map(({ failure }) => failure);
  if (facts.neighbours.length > 0 || !failures.includes("other-identity"))
    return [
      { ...(relayProblem(facts, attempts) ?? withNewKeeper(facts, dialProblem(facts, failures))), details },
    ];
  const remedy = reason`if ${facts.name} has moved, ${CONNECT}; if it has lost its key, invite it again`;
  return [
    ok("dial", "a node answers"),
    {
      ...withNewKeeper(facts, problem("identity", "a node with another identity has its address", remedy)),
      details,
    },
  ];
}

/** Undefined if no other member is involved. */
function relayProblem(
  { name, nameOf, neighbours }: ConnectionFacts,
  attempts: readonly DialAttempt[],
): WholeFinding | undefined {
  const [tried] = attempts.flatMap(({ way }) => (typeof way === "string" ? [] : nameOf(way)));
  const neighbour = neighbours.find(({ relays }) => relays) ?? neighbours[0];
  if (neighbour === undefined)
    return tried === undefined
      ? undefined
      : problem(
          "dial",
          `it was last reached through ${tried}, which does not lead to it now`,
          `check that ${tried} and ${name} are online`,
        );
  const third = nameOf(neighbour.peer);
  const text = `no address and no relay works, but writes still travel by way of ${third}'s copy`;
  if (!neighbour.relays)
    return problem(
      "dial",
      text,
      reason`${advice("enable-relay", `let ${third} relay`, third)}, or forward the port of ${name}`,
    );
  if (attempts.some(({ failure }) => failure === "relay-quota"))
    return problem(
      "dial",
      text,
      reason`${advice("raise-relay-quota", "raise the relay quota")} on ${third}, or forward the port of ${name}`,
    );
  return problem(
    "dial",
    text,
    reason`this node keeps trying through ${third}; if that fails, ${advice("diagnose-sync", "check the sync")} there`,
  );
}

/** A member that was away while the keeper was replaced has nobody to hear that from. */
function withNewKeeper({ isKeeper }: ConnectionFacts, found: WholeFinding): WholeFinding {
  if (isKeeper !== true) return found;
  return {
    ...found,
    remedy: reason`${found.remedy}; if the team has a new keeper, ask a member to ${advice("make-link", "make a link")}, and join with that link`,
  };
}

function dialProblem({ name, isNearby }: ConnectionFacts, failures: readonly DialFailure[]): WholeFinding {
  if (failures.includes("refused"))
    return problem(
      "dial",
      "nothing listens at its address",
      reason`start the node of ${name}; if it runs, ${ELSEWHERE}`,
    );
  if (failures.includes("no-local-network"))
    return problem(
      "dial",
      "macOS may keep this program from the local network",
      `allow it, or its terminal, under System Settings > Privacy & Security > Local Network, and check that ${name} is on`,
    );
  if (isNearby)
    return problem(
      "dial",
      "it was on the local network, but does not answer",
      `check that ${name} is on, and that its firewall allows its port`,
    );
  if (
    failures.length > 0 &&
    failures.every((failure) => failure === "no-route" || failure === "no-such-host")
  )
    return problem(
      "dial",
      "this machine has no route to its addresses",
      reason`check that both machines are online; if it has moved, ${CONNECT}`,
    );
  return problem(
    "dial",
    "none of its addresses answers",
    reason`check that ${name} is online; if it is, ${ELSEWHERE}`,
  );
}
