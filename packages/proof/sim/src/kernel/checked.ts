import type { Turn } from "./cast.ts";
import { checkChains, checkChild, checkErased } from "./checks/data.ts";
import { checkMembers } from "./checks/members.ts";
import { followChange } from "./deeds/keys.ts";

/** Runs a deed, lets the keeper and the devices react, and checks each site that has changed. */
export async function checked(turn: Turn, deed: (turn: Turn) => unknown): Promise<void> {
  const { cast, random } = turn;
  const { keys, chronicle, sites } = cast;
  const sinceMs = cast.clock.now();
  const keyCount = keys.length;
  const writeCount = chronicle.all.length;
  const before = sites.map(({ root, child }) => ({ child, heads: [root.log.head, child.log.head] }));
  await deed(turn);
  if (cast.plan.isEncrypted)
    await followChange(turn, { keys: keys.slice(keyCount), writes: chronicle.all.slice(writeCount) });
  for (const [at, site] of sites.entries()) {
    const { child, heads } = before[at]!;
    // A device that is stolen or removed makes room for one that can go on reading.
    const users = cast.users(site);
    for (const user of users) if (!users.includes(site.device)) await site.seat(user);
    if (site.root.log.head !== heads[0]) checkMembers(cast, site);
    else if (site.child === child && child.log.head === heads[1]) continue;
    await checkChild(cast, site, sinceMs);
    if (site.child === child) continue;
    checkErased(cast, site);
    checkChains(cast, site, random);
  }
}
