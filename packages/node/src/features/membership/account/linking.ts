/**
 * The two ends of a *link*: a token with which a new device joins the account of the device that has made it
 * (accounts.md).
 *
 * Say Ann links her phone on her laptop. The link carries a *ticket*: an invite that admits the phone to the account
 * only. The phone then writes its *consent* there: a signature that lets the laptop admit it to teams. The laptop does
 * so, and the phone fetches those teams.
 *
 * Background tasks do all that. The functions here wait for them, so that a command can tell its user when the device
 * is ready. That includes a sync with the keepers.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, LatticeError, reason, reasonOf, type PubKey } from "@lattice/model";
import { decodeInviteToken, inviteId, type InviteToken } from "@lattice/systemstore";
import { isMigrated } from "../people/migration/assert-migrated.ts";
import { LINK_WAIT_MS } from "../../../limits.ts";
import { inviteOfAccountLink } from "../joining/account-link.ts";
import type { JoinChoices } from "../joining/joining.ts";
import type { AccountTasks } from "./background/account-tasks.ts";
import { enterAccount } from "./enter-account.ts";
import type { OwnAccount } from "./own-account.ts";
import { consentIn } from "./own/notes.ts";
import { returnAdvice } from "./removal/return-advice.ts";
import { awaitReceipts } from "./sources/holders.ts";
import { missingTeams } from "./teams/team-copies.ts";

/**
 * Runs on the device that has made the link, and waits until another one has used it. Returns that device's name.
 * `isDone` says whether all teams have admitted it, and their keepers know that.
 */
export async function awaitLinked(
  tasks: AccountTasks,
  link: string,
  signal: AbortSignal,
): Promise<{ name: string; isDone: boolean }> {
  const { own } = tasks.parts;
  const { clock, self } = own.ports;
  const token = decodeInviteToken(inviteOfAccountLink(link));
  const findLinkedDevice = (): PubKey | undefined => deviceAdmittedBy(own.rootOrThrow(), token);

  const untilExpiry = { timeoutMs: token.expiresMs - clock.now(), signal };
  const isUsed = await tasks.until(() => findLinkedDevice() !== undefined, untilExpiry);
  // Every ticket for a device lasts ten minutes.
  if (!isUsed)
    throw new LatticeError("invite-expired", "no device has used the link in ten minutes: make a new one");
  const device = findLinkedDevice()!;

  // Until an admin's node has *migrated* a team of an earlier release, it admits devices only with the phrase. Waiting
  // for it would not help.
  const awaitsAdmission = (team: Store): boolean =>
    team.system.admissionOf(device) === undefined && isMigrated(team);
  // The consent is awaited even without any team, because the device writes its name just before it.
  const isSettled = async (): Promise<boolean> =>
    consentIn(own.notes, { from: device, to: self }) !== undefined &&
    !own.teams().some(awaitsAdmission) &&
    (await tasks.tellAllKeepers());
  const hasSettled = await tasks.until(isSettled, { timeoutMs: LINK_WAIT_MS, signal });
  return {
    name: own.nameOf(device),
    // A team that is not migrated was not waited for, and still lacks the device.
    isDone: hasSettled && own.teams().every((team) => team.system.isMember(device)),
  };
}

function deviceAdmittedBy({ system }: Store, ticket: InviteToken): PubKey | undefined {
  const users = (system.invite(inviteId(ticket))?.users ?? []) as PubKey[];
  return users.find((key) => system.isMember(key));
}

/**
 * Runs on the new device, and joins the link's account. `isDone` says whether the device has all teams, and their
 * keepers know it.
 */
export async function joinByLink(
  tasks: AccountTasks,
  link: string,
  { name, signal }: Pick<JoinChoices, "name" | "signal"> = {},
): Promise<{ isDone: boolean }> {
  const { own } = tasks.parts;
  const ticket = inviteOfAccountLink(link);
  const { genesisHash, person } = decodeInviteToken(ticket);
  // A ticket for a device names the person that the device joins.
  if (!person?.length) throw new LatticeError("invite-invalid", "the link is damaged: ask for a new one");
  await enterAccount(tasks, { genesisHash, token: ticket }, { name, signal }).catch((error: unknown) =>
    explainForLink(error, own),
  );

  const hasAllTeams = async (): Promise<boolean> => {
    // The first record of every account has the phrase's public key. Without it, an empty list of teams only means that
    // this device cannot read the account yet.
    if (own.notes.phraseKey === undefined) return false;
    // The user is waiting, so each check tries again at once, and does not wait for the task's own retry.
    await tasks.fetches.runAfresh();
    return missingTeams(own).length === 0 && (await tasks.tellAllKeepers());
  };
  const isDone = await tasks.until(hasAllTeams, { timeoutMs: LINK_WAIT_MS, signal });

  // A join syncs only the top store of a team, but the data is in its children. So the children sync now, even if some
  // team is still missing.
  const roots = [own.rootOrThrow(), ...own.teams()];
  const syncSignal = signal ?? new AbortController().signal;
  await Promise.all(roots.map((root) => own.ports.custody.catchUp(root, syncSignal)));
  // Without this wait, the status would say at first that no other device has the teams.
  await awaitReceipts(own);
  return { isDone };
}

/** The other device words its refusal as for an invite to a team. This rethrows it with advice for a link. */
function explainForLink(cause: unknown, { ports }: OwnAccount): never {
  const { code, details } = LatticeError.from(cause);
  if (code === "invite-used" || code === "invite-expired") {
    const text = reason`the link ${code === "invite-used" ? "was already used" : "has expired"}: on a device of the account, ${advice("link-device", "link this one")} again`;
    throw new LatticeError(code, text, { cause, details });
  }
  if (codeIn(reasonOf(cause))?.code !== "removed") throw cause;
  const text = reason`this device was removed from the account, so a link does not bring it back: ${returnAdvice(ports.catalog.open(), ports.self)}`;
  throw new LatticeError(code, coded("removed", {}, text), { cause, details });
}
