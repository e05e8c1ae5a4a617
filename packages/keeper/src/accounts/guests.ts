/** A keeper holds the account of each person in a team, at that team's cost, because newcomers have no token (keepers.md). */
import { fromHex, type PubKey } from "@lattice/model";
import type { TeamCalls } from "../fleet/fleet.ts";
import { RELEASED_KEEP_MS } from "../limits.ts";
import { mayOpen, type TeamRecord } from "../team-record.ts";
import type { Teams } from "../teams.ts";
import type { Registry } from "./registry.ts";

/** What the owner of a team does for its guests. */
export function hostCalls(registry: Registry, teams: Teams): Pick<TeamCalls, "hosts" | "seat"> {
  return {
    async hosts({ id, peer }) {
      const known = registry.get(id);
      const key = fromHex(peer) as PubKey;
      const team =
        known && known.isGuest !== true && mayOpen(known, [key]) ? await teams.reach(id) : undefined;
      return team?.hosts(key) === true ? registry.get(id)!.grant : undefined;
    },
    async seat({ id, peer, guest }) {
      (await teams.reach(id))?.seat(fromHex(peer) as PubKey, guest);
    },
  };
}

/** Returns the record of a guest with the grant of a present host, or with the time since which it has had none. */
export function withHost(guest: TeamRecord, hosts: readonly TeamRecord[], nowMs: number): TeamRecord {
  const host = hosts.find(({ grant }) => grant.account === guest.grant.account) ?? hosts[0];
  if (host === undefined) return guest.hostlessMs === undefined ? { ...guest, hostlessMs: nowMs } : guest;
  const isSame = host.grant.account === guest.grant.account && guest.hostlessMs === undefined;
  return isSame ? guest : { ...guest, grant: host.grant, hostlessMs: undefined };
}

export function isAbandoned({ hostlessMs = Infinity }: TeamRecord, nowMs: number): boolean {
  return nowMs - hostlessMs >= RELEASED_KEEP_MS;
}
