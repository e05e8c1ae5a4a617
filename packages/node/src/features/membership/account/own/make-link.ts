/**
 * Makes the link with which another device joins the account (accounts.md).
 *
 * It refuses unless the user has the phrase somewhere safe. If the phrase were still on this device, a thief of the
 * device would get it too, and could remove all other devices. It also refuses if the phrase is lost, or only in a
 * passkey without a backup, because the new device takes a link as a sign that the user has the phrase.
 */
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import { accountLinkOf } from "../../joining/account-link.ts";
import type { MadeInvite } from "../../people/invite-types.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { ensureAccount } from "../ensure-account.ts";

export async function makeLink(
  tasks: AccountTasks,
  makeInvite: (account: Store) => Promise<MadeInvite>,
): Promise<MadeInvite> {
  const account = await ensureAccount(tasks);
  const { whyUnsaved } = tasks.parts.own.phrase;
  if (whyUnsaved !== undefined) throw new LatticeError("failed-precondition", whyUnsaved);
  // The account first lists its teams and reaches its keepers, so that the invite can name those keepers as contacts.
  await tasks.settle();
  const invite = await makeInvite(account);
  return { ...invite, token: accountLinkOf(invite.token) };
}
