import type { Hash } from "@lattice/model";
import { startJoin, type JoinChoices } from "../joining/joining.ts";
import { lastOf } from "./team-entry.ts";
import type { AccountTasks } from "./background/account-tasks.ts";

/** Makes this root the node's account, and joins it with a ticket or a link. A failed join leaves no account. */
export async function enterAccount(
  tasks: AccountTasks,
  { genesisHash, token }: { readonly genesisHash: Hash; readonly token: string },
  choices: JoinChoices,
): Promise<void> {
  const { own } = tasks.parts;
  await own.inTurn(async () => {
    await own.choose(genesisHash);
    try {
      if (choices.name !== undefined) await own.ports.name.set(choices.name);
      await lastOf(startJoin(token, { ...choices, sparesDevices: true }, own.ports));
    } finally {
      if (own.entry === undefined) await own.discard();
    }
  });
  await tasks.writes.run();
}
