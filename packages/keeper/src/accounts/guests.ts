/** A keeper holds the account of each person in a team, at that team's cost, because newcomers have no token (keepers.md). */
import { LatticeError, toHex, type PubKey } from "@lattice/model";
import { RELEASED_KEEP_MS } from "../limits.ts";
import { mayOpen, type TeamRecord } from "../team-record.ts";
import type { Teams } from "../teams.ts";
import type { Registry } from "./registry.ts";

/** Opens the team that a request names. Throws unless the sender is a member, and tells a stranger nothing. */
export async function openHost(
  { registry, teams }: { registry: Registry; teams: Teams },
  host: Uint8Array,
  peer: PubKey,
): Promise<TeamRecord> {
  const known = registry.get(toHex(host));
  const team =
    known && known.isGuest !== true && mayOpen(known, [peer]) ? await teams.reach(known.id) : undefined;
  if (team?.hosts(peer) !== true)
    throw new LatticeError(
      "permission-denied",
      "it holds no such team with this device: let the team sync first",
    );
  return registry.get(known!.id)!;
}

/** Returns the record of a guest with the grant of a present host, or with the time since which it has had none. */
export function withHost(registry: Registry, guest: TeamRecord, nowMs: number): TeamRecord {
  const hosts = registry.hostsOf(guest.id);
  const host = hosts.find(({ grant }) => grant.account === guest.grant.account) ?? hosts[0];
  if (host === undefined) return guest.hostlessMs === undefined ? { ...guest, hostlessMs: nowMs } : guest;
  const isSame = host.grant.account === guest.grant.account && guest.hostlessMs === undefined;
  return isSame ? guest : { ...guest, grant: host.grant, hostlessMs: undefined };
}

export function isAbandoned({ hostlessMs = Infinity }: TeamRecord, nowMs: number): boolean {
  return nowMs - hostlessMs >= RELEASED_KEEP_MS;
}
