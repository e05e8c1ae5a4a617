/** A second, naive implementation of where revocations cut in a child store (weaver.md §7). */
import { bytesKey, equalBytes } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import type { NaiveHistory } from "./naive-history.ts";
import { outranks, type Cuts, type NaiveMembers } from "./naive-members.ts";

/** Present admins draw their lines first, then former ones by rank. The lines of one revocation add up. */
export function naiveCuts(members: NaiveMembers, history: NaiveHistory): Cuts {
  const drawn = new Map<string, readonly Uint8Array[]>();
  const cuts: Cuts = { history, tipsOf: ({ name }) => drawn.get(name) };
  const written = history.ops("cut");
  const byRank = [...new Map(written.map(({ at }) => [bytesKey(at.author), at.author])).values()]
    .flatMap((author) => members.officesOf(author).slice(0, 1))
    .toSorted((a, b) => (outranks(a, b) ? -1 : 1))
    .map(({ grant }) => grant.member);
  const present = byRank.filter((author) => members.roleNow(author) >= Role.ADMIN);
  for (const author of new Set([...present, ...byRank])) {
    for (const { at, cut } of written) {
      const name = bytesKey(cut.revocation);
      if (!equalBytes(at.author, author) || members.isAbout(author, name)) continue;
      if (history.isSoundCut(at, cut.tips) && members.adminOffice(at, cuts) !== undefined)
        drawn.set(name, [...(drawn.get(name) ?? []), ...cut.tips]);
    }
  }
  return cuts;
}
