/**
 * Chooses the peers that a device asks for its account or for a team, and their order. These peers are its *sources*.
 * Core; whom-to-ask.ts gathers the facts.
 */
import { bytesKey, equalBytes } from "@lattice/model";
import type { StoreLink } from "@lattice/systemstore";

/** Peers with their addresses, in the order of preference. */
export type Sources = StoreLink["members"];
export type Source = Sources[number];

/** The keepers of a root store, and the other devices that this node's person has in it. */
export interface Holders {
  readonly keepers: Sources;
  /** `heardMs` is when this node has last heard from the device. */
  readonly devices: readonly (Source & { readonly heardMs: number })[];
}

/**
 * A peer that a link names. `proven` has the addresses at which this node has reached it, and `known` the addresses
 * that this node would dial.
 */
export type LinkedPeer = Source & Readonly<Record<"proven" | "known", readonly string[]>>;

/**
 * Keepers come first, and then the devices with an address. The device that was heard last leads those, because it is
 * the most likely to still exist.
 */
export function sourcesAmong({ keepers, devices }: Holders): Sources {
  const lastHeardFirst = devices
    .filter(({ addresses }) => addresses.length > 0)
    .toSorted((a, b) => b.heardMs - a.heardMs);
  return [...keepers, ...lastHeardFirst.map(({ peer, addresses }) => ({ peer, addresses }))];
}

/**
 * A team's link names the members of an earlier time, which may all be gone. So the account's keepers and devices are
 * asked after them.
 */
export function sourcesForTeam(linked: readonly LinkedPeer[], account: Holders): Sources {
  const members = linked.map(({ proven, known, ...member }) => ({
    ...member,
    // Addresses that have worked come first.
    addresses: [...new Set([...proven, ...member.addresses, ...known])],
  }));
  const isLinked = ({ peer }: Source): boolean => members.some((member) => equalBytes(member.peer, peer));
  return [...members, ...sourcesAmong(account).filter((source) => !isLinked(source))];
}

/**
 * The peers that may have the account which this device is moving into. An account is kept by the keepers of its teams,
 * so each team gives those. A team without a keeper gives the person's other devices. If the teams give no peer, the
 * device asks the keepers and devices of the account that it is leaving.
 */
export function sourcesForMove(teams: readonly Holders[], formerAccount: Holders | undefined): Sources {
  const all = teams.flatMap((team) => (team.keepers.length > 0 ? team.keepers : sourcesAmong(team)));
  if (all.length === 0 && formerAccount !== undefined) return sourcesAmong(formerAccount);
  return [...new Map(all.map((source) => [bytesKey(source.peer), source])).values()];
}
