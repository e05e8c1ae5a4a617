import { advice, joinReasons, LatticeError, reason, say, type PubKey, type Reason } from "@lattice/model";

const FAILURE_TEXTS = {
  silent: "no answer",
  refused: "nothing listens on this port",
  "no-route": "no route from this machine",
  "no-local-network": "no route, or this program may not reach the local network",
  "no-such-host": "the name does not resolve",
  "not-allowed": "not dialled, because the name points into a private network",
  "other-identity": "a node with another identity answers",
  invalid: "this node cannot dial such an address",
  "not-for-pages": reason`this page can dial none of its addresses; ${advice("admit-pages", "let the node listen for pages")}`,
  "no-permission":
    "no answer, and this site may not reach the local network; allow that in the browser's settings for the site",
  "relay-quota": "the quota of the relay is used up",
  broken: "the connection broke during the handshake",
} as const;

export type DialFailure = keyof typeof FAILURE_TEXTS;

/** One failed attempt to reach a peer. */
export interface DialAttempt {
  /** An address, or the key of a relay. */
  readonly way: string | PubKey;
  readonly failure: DialFailure;
  /** The failure, for people. */
  readonly text: Reason;
}

export function failedAttempt(way: string | PubKey, failure: DialFailure): DialAttempt {
  return { way, failure, text: FAILURE_TEXTS[failure] };
}

/** Describes attempts in one line. */
export function attemptsText(attempts: readonly DialAttempt[]): Reason {
  const nameOf = ({ way }: DialAttempt): string => (typeof way === "string" ? way : "relay");
  const groups = [...Map.groupBy(attempts, ({ text }) => say(text)).values()];
  const waysOf = (alike: readonly DialAttempt[]): string => [...new Set(alike.map(nameOf))].join(", ");
  const lines = groups.map((alike) => reason`${alike[0]!.text} (${waysOf(alike)})`);
  return joinReasons(lines, "; ") || "no address is known";
}

/** All routes to a peer have failed. */
export class UnreachableError extends LatticeError {
  readonly attempts: readonly DialAttempt[];

  constructor(attempts: readonly DialAttempt[]) {
    super("unavailable", reason`the peer is unreachable: ${attemptsText(attempts)}`);
    this.attempts = attempts;
  }
}

/** The error of a reachable peer that lacks the protocol. */
export function unknownProtocol(protocol: string): LatticeError {
  return new LatticeError("unavailable", `the peer does not speak ${protocol}`);
}
