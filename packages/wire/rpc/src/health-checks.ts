/**
 * The cheap checks of a node and its stores, as functions of plain facts. A node runs them for `NodeService.Attention`.
 */
import { advice, counted, durationText, reason, say, toHex, type Reason } from "@lattice/model";
import type { Finding } from "@lattice/model/internal/finding";
import { shortForm } from "@lattice/model/internal/short-form";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "./server/say-reasons.ts";

/** Half of the clock difference at which other nodes hold back a write (weaver.md §3). */
const AHEAD_MS_MAX = 150_000;

export interface StoreFacts {
  readonly isRoot: boolean;
  readonly paused: Reason;
  readonly floatingCount: number;
  /** Without the writes that a revocation has cut, because an admin has decided that. */
  readonly voidCount: number;
  /** How far the latest write is dated ahead; 0 if another warning covers the clock. */
  readonly aheadMs: number;
  readonly peers: readonly PeerFacts[];
}

export type PeerFacts = Pick<
  daemon.Peer,
  "peer" | "name" | "role" | "self" | "live" | "forkCount" | "route"
> & {
  readonly problem?: WithReasons<daemon.WhyStep> | undefined;
  readonly person?: daemon.PeerPerson | undefined;
  /** It is an owner, and no other device outranks it. */
  readonly isFirst?: boolean | undefined;
};

export function checkNode(facts: {
  readonly addresses: readonly string[];
  readonly network: readonly WithReasons<daemon.WhyStep>[];
  readonly warnings: readonly Reason[];
}): Finding[] {
  const concerns: Finding[] = [];
  if (reachableAddresses(facts.addresses).length === 0)
    concerns.push({
      check: "addresses",
      verdict: "note",
      text: "only this machine can reach the node",
      remedy: reason`start it with ${advice("listen-for-others", "an address")} that others can reach`,
    });
  // Many routers map no ports, and members often connect anyway.
  for (const { check, verdict, ...words } of facts.network)
    if (verdict !== "ok")
      concerns.push({ ...words, check: say(check), verdict: verdict === "problem" ? verdict : "note" });
  return [
    ...concerns,
    ...facts.warnings.map((text): Finding => ({ check: "node", verdict: "warning", text })),
  ];
}

export function reachableAddresses(addresses: readonly string[]): string[] {
  return addresses.filter((address) => !/\/(127\.|ip6\/::1)/.test(address));
}

export function checkStore(facts: StoreFacts): Finding[] {
  return [
    ...ofState(facts),
    ...ofForks(facts),
    ...ofOwners(facts),
    ...ofFirstOwner(facts),
    ...ofConnections(facts),
  ];
}

function* ofState({ paused, floatingCount, voidCount, aheadMs }: StoreFacts): Iterable<Finding> {
  // The reason says what to do, which is not always an update.
  if (paused !== "") yield { check: "paused", verdict: "problem", text: paused };
  if (floatingCount > 0)
    yield {
      check: "held-back",
      verdict: "warning",
      count: floatingCount,
      text: `${counted(floatingCount, "write is", "writes are")} held back`,
      remedy: reason`${advice("sync", "sync")} to fetch what is missing; ${advice("show-held-writes", "the history")} lists them`,
    };
  if (voidCount > 0)
    yield {
      check: "no-effect",
      verdict: "note",
      count: voidCount,
      text: `${counted(voidCount, "write has", "writes have")} no effect`,
      remedy: reason`${advice("show-log", "the history")} shows the reasons`,
    };
  if (aheadMs >= AHEAD_MS_MAX)
    yield {
      check: "clock",
      verdict: "warning",
      text: `its latest write is dated ${durationText(aheadMs)} ahead of this clock`,
      remedy: reason`set the clock of the machine that wrote it, or of this one: ${advice("show-log", "the history")} shows the author`,
    };
}

function ofForks({ peers }: StoreFacts): Finding[] {
  return peers
    .filter(({ forkCount }) => forkCount > 0)
    .map((member) => ({
      check: "fork",
      verdict: "note",
      peer: member.peer,
      count: member.forkCount,
      text: `${counted(member.forkCount, "fork")} in the log of ${labelOf(member)}: its identity was restored or copied`,
      remedy:
        "no write is lost; if two nodes still use this identity, stop one and invite it as a new member",
    }));
}

/** A store that nobody shares has no use for a second owner. Nor does an owner that can return with a phrase. */
function* ofOwners({ isRoot, peers }: StoreFacts): Iterable<Finding> {
  const owners = isRoot && peers.length > 1 ? peers.filter(({ role }) => role === "owner") : [];
  const people = [...Map.groupBy(owners, ({ peer, person }) => toHex(person?.id ?? peer)).values()];
  for (const [owner, second] of people) {
    if (owner === undefined || second !== undefined || owner.person?.hasPhrase === true) continue;
    const label = labelOf(owner);
    const addDevice = advice("add-device", "add a device");
    const addOwner = advice("add-owner", "make a second member an owner");
    if (people.length === 1)
      yield {
        check: "one-owner",
        verdict: "note",
        text: `${label} is the only owner, and nobody can replace it if its identity is lost`,
        remedy: reason`on ${label}, ${addOwner}; it has no recovery phrase and no second device, so you can also ${addDevice}`,
      };
    else if (owner.person !== undefined)
      yield {
        check: "one-device",
        verdict: "note",
        peer: owner.peer,
        text: `${label} is an owner without a recovery phrase or a second device`,
        remedy: reason`on ${label}, ${addDevice}`,
      };
  }
}

/** A second device helps after a loss, but not after a theft. A later phrase ranks below the device, so it takes a new person. */
function* ofFirstOwner({ isRoot, peers }: StoreFacts): Iterable<Finding> {
  const first = isRoot ? peers.find(({ isFirst }) => isFirst) : undefined;
  if (first?.person?.hasPhrase !== false) return;
  const id = toHex(first.person.id);
  if (peers.filter(({ person }) => person !== undefined && toHex(person.id) === id).length < 2) return;
  yield {
    check: "oldest-device",
    verdict: "note",
    peer: first.peer,
    text: `${labelOf(first)} is the oldest device of a first owner without a recovery phrase, so nobody can remove it if it is stolen`,
    remedy: reason`a phrase that is added later cannot either: on a new node, ${advice("create-phrase", "create a phrase")} and join with a new invite; then, on ${labelOf(first)}, ${advice("hand-over", "hand the store over")} to that new person`,
  };
}

/** Members are often offline, so that is only a note. A child store has the members of its root, which names them. */
function ofConnections({ isRoot, peers }: StoreFacts): Finding[] {
  return peers
    .filter(({ live, problem }) => !live && (isRoot || problem?.check === "membership"))
    .filter(({ problem, route }) => problem !== undefined || !route.startsWith("page"))
    .map((member) => {
      const { peer, problem } = member;
      const text = `${labelOf(member)} is not connected`;
      const concern = { check: "member-offline", verdict: "note", peer } as const;
      if (problem === undefined)
        return { ...concern, text, remedy: reason`${advice("sync", "sync")} to try again` };
      return {
        ...concern,
        text,
        details: [reason`${problem.check}: ${problem.text}`, ...problem.details],
        remedy: problem.remedy,
      };
    });
}

function labelOf({ self, name, peer }: PeerFacts): string {
  return self ? "this node" : name || shortForm(peer);
}
