import type { Hash } from "@lattice/model";
import { startJoin, type JoinChoices } from "../joining/joining.ts";
import { lastOf } from "./team-entry.ts";
import type { Upkeep } from "./upkeep.ts";

/** Makes this root the node's account, and joins it with a ticket or a link. A failed join leaves no account. */
export async function enterAccount(
  upkeep: Upkeep,
  { genesisHash, token }: { readonly genesisHash: Hash; readonly token: string },
  choices: JoinChoices,
): Promise<void> {
  const { own } = upkeep.parts;
  await own.inTurn(async () => {
    await own.choose(genesisHash);
    try {
      if (choices.name !== undefined) await own.ports.name.set(choices.name);
      await lastOf(startJoin(token, { ...choices, sparesDevices: true }, own.ports));
    } finally {
      if (own.entry === undefined) await own.discard();
    }
  });
  await upkeep.chores.duties.run();
}
