/** Puts the outcomes of port mapping and discovery into words, for the log, `node status` and `node doctor`. */
import type { ProcessFacts } from "@lattice/api";
import { advice, reason, say, type Log, type Reason, type Wording } from "@lattice/model";
import { isForBrowsers, type DiscoveryOutcome, type PortMappingOutcome } from "@lattice/net";

type Step = ReturnType<NonNullable<ProcessFacts["network"]>>[number];
type Words = readonly [text: string, remedy?: Reason];

const BY_HAND = reason`forward the node's port by hand and ${advice("announce", "announce its address")}`;

export class NetworkReport {
  readonly #log: Log | undefined;
  readonly #wording: Wording | undefined;
  /** Whether the user has named an outside address for other nodes. */
  readonly #isAnnounced: boolean;
  readonly #steps = new Map<string, Step>();

  constructor({
    log,
    wording,
    announce = [],
  }: {
    log?: Log;
    wording?: Wording;
    announce?: readonly string[];
  }) {
    this.#log = log;
    this.#wording = wording;
    this.#isAnnounced = announce.some((text) => !text.includes("://") && !isForBrowsers(text));
  }

  get steps(): Step[] {
    return [...this.#steps.values()];
  }

  notePortMapping(outcome: PortMappingOutcome): void {
    const [text, remedy] = portMappingWords(outcome);
    const isSettled = remedy !== undefined && this.#isAnnounced;
    this.#note(
      "port mapping",
      isSettled ? [`${text}; members use the announced address`] : [text, remedy ?? ""],
      outcome.state,
    );
  }

  noteDiscovery({ failures }: DiscoveryOutcome): void {
    if (failures.length === 0) return this.#note("discovery", ["multicast works again"], "working");
    const where = failures.map(({ host, code }) => `${host} (${code})`).join(", ");
    const remedy = failures.some(({ code }) => code === "EADDRINUSE")
      ? "let the program on UDP port 5353 share it (Avahi: disallow-other-stacks=no) and restart the node"
      : reason`allow multicast there and restart the node, or ${advice("connect", "connect to a member by its address")}`;
    this.#note("discovery", [`cannot search for members at ${where}`, remedy], "failed");
  }

  #note(check: string, [text, remedy = ""]: Words, state: string): void {
    const isOk = remedy === "";
    this.#steps.set(check, { check, verdict: isOk ? "ok" : "warning", text, details: [], remedy });
    this.#log?.(isOk ? "info" : "warn", check.replace(" ", "-"), {
      text: isOk ? text : `${text}; ${say(remedy, this.#wording)}`,
      state,
    });
  }
}

function portMappingWords(outcome: PortMappingOutcome): Words {
  const router = outcome.router === undefined ? "the router" : `the router ${outcome.router}`;
  if (outcome.state === "forwarded") {
    const ports = outcome.outside.map(
      ({ carrier, host, port }) => `${carrier === "quic" ? "UDP" : "TCP"} ${host}:${port}`,
    );
    const lease = outcome.isPermanent ? ", without expiry; the node removes the mapping when it stops" : "";
    return [`${router} forwards ${ports.join(" and ")} by ${outcome.protocol}${lease}`];
  }
  const { state, protocol, code, outsideHost } = outcome;
  const answer = code === undefined ? protocol : `${protocol} error ${code}`;
  switch (state) {
    case "not-needed":
      return [`not needed, because this machine has the public address ${outsideHost}`];
    case "no-router":
      return [
        "the node listens in no IPv4 network with a router",
        reason`check the connection and ${advice("skip-port-mapping", "the addresses to listen on, or turn port mapping off")}`,
      ];
    case "silent":
      return [
        `${router} does not answer requests to forward a port`,
        reason`turn on UPnP in it and restart the node, or ${BY_HAND}`,
      ];
    case "disconnected":
      return [
        `${router} reports no outside address (${answer})`,
        "check its connection to the internet; if that works, add a member with a public address",
      ];
    case "double-nat":
      return [
        `${router} is behind another NAT (${outsideHost === undefined ? answer : `its outside address is ${outsideHost}`})`,
        reason`forward the node's port on both routers and ${advice("announce", "announce its address")}, or add a member with a public address`,
      ];
    case "not-allowed":
      return [
        `${router} does not allow this machine to forward a port (${answer})`,
        reason`allow it in the router's settings, or ${BY_HAND}`,
      ];
    case "port-taken":
      return [
        `${router} has given the port to another machine (${answer})`,
        reason`remove that mapping in the router, or ${advice("other-port", "choose another port")}`,
      ];
    case "full":
      return [
        `${router} has no room for another mapping (${answer})`,
        "remove unused mappings in the router, or restart it",
      ];
    case "refused":
      return [`${router} refuses to forward the port (${answer})`, BY_HAND];
    case "invalid-answer":
      return [`${router} sends an answer that the node cannot use (${answer})`, BY_HAND];
  }
}
