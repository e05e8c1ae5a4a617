import { toHex } from "@lattice/model";
import { FORCE, pursue, type Goal } from "../advice.ts";
import type { Club, Device } from "../model.ts";
import type { Town } from "../town.ts";

/** An admin was told that a cut undoes some of their changes, and makes them again. */
export async function repeatChanges(town: Town, device: Device, club: Club): Promise<void> {
  const repeat = (what: string, attempt: Goal<unknown>["attempt"]): Promise<unknown> =>
    pursue({ town, device, club, what: `${what} again`, attempt, remedies: FORCE });
  const { id } = club;
  const open = await town.goOnline(device);
  const wanted = toHex(club.keeper.signer.publicKey);
  const keepers = await open.keepers(id);
  if (town.usesKeepers && !keepers.includes(wanted))
    await repeat("addKeeper", (edge) => edge.addKeeper(id, town.token(club.keeper)));
  for (const keeper of keepers.filter((each) => each !== wanted))
    await repeat("removeKeeper", (edge, choices) => edge.removeKeeper(id, { ...choices, keeper }));
  const { people } = (await open.show(id))!;
  for (const human of town.humans) {
    const member = human.name;
    const role = club.roles.get(human);
    if ((people.find(({ name }) => name === member)?.role ?? role) === role) continue;
    await (role === undefined
      ? repeat("remove", (edge, choices) => edge.remove(id, { ...choices, member }))
      : repeat("setRole", (edge, choices) => edge.setRole(id, { ...choices, member, role })));
  }
}
