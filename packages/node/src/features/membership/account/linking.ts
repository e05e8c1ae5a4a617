/** The two ends of a link, by which a device joins an account (accounts.md). */
import { advice, bytesKey, coded, codeIn, LatticeError, reason, reasonOf, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { decodeInviteToken, inviteId } from "@lattice/systemstore";
import { LINK_WAIT_MS } from "../../../limits.ts";
import type { JoinChoices } from "../joining/joining.ts";
import { missingTeams } from "./account-findings.ts";
import { ticketOfLink } from "../joining/account-link.ts";
import { enterAccount } from "./enter-account.ts";
import { awaitReceipts } from "./sources/holders.ts";
import type { AccountTasks } from "./background/account-tasks.ts";

/** Waits for a device to use a link. `isDone` says whether all teams have admitted it, and their keepers know that. */
export async function awaitLinked(
  tasks: AccountTasks,
  link: string,
  signal: AbortSignal,
): Promise<{ name: string; isDone: boolean }> {
  const { own } = tasks.parts;
  const token = decodeInviteToken(ticketOfLink(link));
  const userOf = (): PubKey | undefined =>
    own
      .open()
      .system.invite(inviteId(token))
      ?.users.find((key) => own.open().system.isMember(key as PubKey)) as PubKey | undefined;
  const isUsed = await tasks.until(() => userOf() !== undefined, {
    timeoutMs: token.expiresMs - own.ports.clock.now(),
    signal,
  });
  if (!isUsed)
    throw new LatticeError("invite-expired", "no device has used the link in ten minutes: make a new one");
  const device = userOf()!;
  const isAdmitted = (team: Store): boolean =>
    team.system.admissionOf(device) !== undefined || !team.system.hasTickets();
  const isThere = async (): Promise<boolean> =>
    own.notes.consents.has(bytesKey(device) + bytesKey(own.ports.self)) &&
    own.teams().every(isAdmitted) &&
    (await tasks.tellAllKeepers());
  const isDone = await tasks.until(isThere, { timeoutMs: LINK_WAIT_MS, signal });
  return {
    name: own.nameOf(device),
    isDone: isDone && own.teams().every((team) => team.system.isMember(device)),
  };
}

/** Makes this device one of the account that has made the link. `isDone` says whether it has all teams, and their keepers know it. */
export async function joinByLink(
  tasks: AccountTasks,
  link: string,
  { name, signal }: Pick<JoinChoices, "name" | "signal"> = {},
): Promise<{ isDone: boolean }> {
  const { own } = tasks.parts;
  const ticket = ticketOfLink(link);
  const { genesisHash, person } = decodeInviteToken(ticket);
  if (!person?.length) throw new LatticeError("invite-invalid", "the link is damaged: ask for a new one");
  await enterAccount(tasks, { genesisHash, token: ticket }, { name, signal }).catch(explainForLink);
  const isThere = async (): Promise<boolean> => {
    if (own.notes.phraseKey === undefined) return false;
    await tasks.fetches.runAfresh();
    return missingTeams(own).length === 0 && (await tasks.tellAllKeepers());
  };
  const isDone = await tasks.until(isThere, { timeoutMs: LINK_WAIT_MS, signal });
  const over = signal ?? new AbortController().signal;
  await Promise.all([own.open(), ...own.teams()].map((root) => own.ports.custody.catchUp(root, over)));
  await awaitReceipts(own);
  return { isDone };
}

/** The other device words its refusal for an invite to a team. */
function explainForLink(cause: unknown): never {
  const { code, details } = LatticeError.from(cause);
  if (code === "invite-used" || code === "invite-expired") {
    const text = reason`the link ${code === "invite-used" ? "was already used" : "has expired"}: on a device of the account, ${advice("link-device", "link this one")} again`;
    throw new LatticeError(code, text, { cause, details });
  }
  if (codeIn(reasonOf(cause))?.code !== "removed") throw cause;
  const text = reason`this device was removed from the account, so a link does not bring it back: ${advice("recover-account", "recover with the phrase")}`;
  throw new LatticeError(code, coded("removed", {}, text), { cause, details });
}
