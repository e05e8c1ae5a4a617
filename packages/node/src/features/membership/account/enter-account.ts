/**
 * Makes this device a member of an account that exists elsewhere. Linking a device and a recovery both begin with this
 * step.
 */
import type { Hash } from "@lattice/model";
import { startJoin, type JoinChoices } from "../joining/joining.ts";
import type { AccountTasks } from "./background/account-tasks.ts";
import { lastStepOf } from "./last-step.ts";
import { chooseAccount } from "./own/choose-account.ts";
import { discardAccount } from "./own/discard-account.ts";

/**
 * Makes the store with this genesis hash the node's account, and joins it. `token` is another device's invite, or a
 * link to the store if `choices` has the recovery phrase. A join that fails before the node has a copy leaves no
 * account.
 */
export async function enterAccount(
  tasks: AccountTasks,
  { genesisHash, token }: { readonly genesisHash: Hash; readonly token: string },
  choices: JoinChoices,
): Promise<void> {
  const { own } = tasks.parts;
  await own.inTurn(async () => {
    await chooseAccount(own, genesisHash);
    try {
      // The join gives this device its name only in the account. Setting it as the node's name brings it into the teams
      // too.
      if (choices.name !== undefined) await own.ports.name.set(choices.name);
      // A person can have only so many devices, so a join with the phrase may remove an unused one.
      // `keepsUnusedDevices` prevents that: a recovery removes unused devices afterwards, in the account and all its
      // teams together.
      await lastStepOf(startJoin(token, { ...choices, keepsUnusedDevices: true }, own.ports));
    } finally {
      // Only a failed join leaves no entry. If there is a copy, it stays, because its sync continues in the background.
      if (own.entry === undefined) await discardAccount(own);
    }
  });
  // The background task writes this device's *consents*: signatures without which the other devices cannot admit this
  // one to the teams.
  await tasks.writes.run();
}
