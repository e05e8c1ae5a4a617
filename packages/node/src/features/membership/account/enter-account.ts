/**
 * Makes this device a member of an account that exists elsewhere. Linking a device and a recovery both begin with this
 * step.
 */
import type { Hash } from "@lattice/model";
import { startJoin, type JoinChoices } from "../joining/joining.ts";
import type { AccountTasks } from "./background/account-tasks.ts";
import { lastStepOf } from "./last-step.ts";

/**
 * Chooses the root as this node's account, and joins it. `token` is another device's ticket, or a link to the root if
 * `choices` has the phrase. A join that fails before the node has a copy leaves no account.
 */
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
      // A recovery makes room for this device afterwards, in the account and all its teams together.
      await lastStepOf(startJoin(token, { ...choices, sparesDevices: true }, own.ports));
    } finally {
      if (own.entry === undefined) await own.discard();
    }
  });
  // The other devices need this one's consents before they can admit it to the teams.
  await tasks.writes.run();
}
