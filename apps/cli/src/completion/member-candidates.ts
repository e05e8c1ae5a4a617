/** Completes the names of people, and of this person's other devices. */
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { byPerson } from "../people/member-lines.ts";
import { isTypable, type Candidate } from "./candidate.ts";

export type MemberKind = "member" | "former-member" | "device" | "keeper";

type Named = Pick<daemon.Peer, "name" | "peer" | "role" | "person" | "sinceMs">;

/** Offers the key instead of a name that cannot be typed or is not unique. */
export function memberCandidates(reply: daemon.ListPeersReply, kind: MemberKind): Candidate[] {
  if (kind === "keeper")
    return reply.keepers.map(({ peer, route }) => ({ word: shortHex(peer), help: route }));
  const all = namedOf(reply, kind);
  const byName = Map.groupBy(all, ({ name }) => name);
  return all.map(({ name, peer, role }) => ({
    word: isTypable(name) && byName.get(name)!.length === 1 ? name : shortHex(peer),
    help: role,
  }));
}

function namedOf({ peers, former, people }: daemon.ListPeersReply, kind: MemberKind): readonly Named[] {
  if (kind === "device")
    return peers.flatMap((each) =>
      each.person?.own === true && !each.self ? { ...each, name: each.person.device } : [],
    );
  const rows: readonly Named[] =
    kind === "member" ? peers : former.map((each) => ({ ...each, role: each.reason }));
  return byPerson(rows, people).map(([first]) => ({ ...first!, name: first!.person?.name ?? first!.name }));
}
