/**
 * Decides what the removal of a device has to do in its account and in each team, and who signs (accounts.md). Core.
 *
 * A removal is a revocation in each of those roots. With `sinceMs`, the time of a theft, it also *cuts* the device's
 * writes since then: they lose their effect. What a root shows as done is left out, so a removal can be repeated. A
 * *grant* is an op that gives a key a role.
 */
import { equalBytes, type PubKey } from "@lattice/model";
import type { SystemState } from "@lattice/systemstore";
import { grantsOf, includesBytes } from "../../members/key-checks.ts";
import type { RootView } from "../../people/root-view.ts";
import { devicesAddedBy, earliestCutMs, hasBelongedToOwnPerson, type AccountView } from "./device-history.ts";
import type { RemovalRequest } from "./removal-plan.ts";
import { wasRemoved } from "./unwanted-keys.ts";

/** `sinceMs` may be later than the user has asked for, so that the cut spares the writes that have set the root up. */
type Request = Omit<RemovalRequest, "signal">;

/**
 * Whether the removal may put other people out of a team without the user's choice. A cut in the past also undoes the
 * admissions that the device has made since then. `keepsAdmitted` repeats those, and `evictsAdmitted` accepts the loss.
 */
export function mayEvictUnasked(request: Request): boolean {
  const hasChosen = request.force || request.keepsAdmitted || request.evictsAdmitted;
  return request.sinceMs !== undefined && !request.isDryRun && !hasChosen;
}

/**
 * Whether the removal may end a recovery phrase that the user needs. A phrase that the device has added goes with it. A
 * user who gives the account's phrase shows that they have another, and `withoutPhrase` accepts the loss.
 */
export function mayTakePhraseUnasked(request: Request): boolean {
  return !request.isDryRun && !request.withoutPhrase && request.phrase === undefined;
}

/**
 *   ask-teams            lets each team refuse if data would be lost, before the device is out of any
 *   open-private-rows    creates the store to which the removed device can still deliver its last private rows
 *   revoke               revokes the device in the account, or previews that in a dry run
 */
type AccountStep = "ask-teams" | "open-private-rows" | "revoke";

type AccountVerdict =
  | { readonly kind: "steps"; readonly steps: readonly AccountStep[] }
  | { readonly kind: "too-late-to-keep"; readonly device: PubKey };

/**
 * The steps in the account itself. A device from before the account may be only in teams. `isInAccount` is then false,
 * and the account has nothing to revoke.
 */
export function stepsInAccount(
  account: AccountView,
  request: Request & { isInAccount: boolean },
): AccountVerdict {
  const { device, keep = [], sinceMs, isDryRun, force } = request;
  // A device without a grant that counts is out already, as when its admission was cut.
  const isOut = grantsOf(account.system, device).length === 0 || wasRemoved(account, device);
  // A device that is out is revoked again only if this request cuts from an earlier time.
  const mustRevoke = request.isInAccount && !(isOut && isCutAlready(account.system, request));

  // Say Ann's stolen phone has added her tablet. A cut takes the tablet out too, unless `keep` names it. Only a
  // revocation can spare it, so if none is due and the tablet is out already, she is too late.
  const added = mustRevoke ? [] : devicesAddedBy(account, device, []);
  const gone = keep.find((key) => includesBytes(added, key) && wasRemoved(account, key));
  if (gone !== undefined) return { kind: "too-late-to-keep", device: gone };

  const steps: AccountStep[] = [];
  // A dry run changes nothing, and `force` accepts the loss, so neither needs to ask.
  if (!isDryRun && !force) steps.push("ask-teams");
  // A device that is removed as of a past time may be stolen, so it delivers nothing.
  if (mustRevoke && !isDryRun && sinceMs === undefined) steps.push("open-private-rows");
  if (mustRevoke) steps.push("revoke");
  return { kind: "steps", steps };
}

/**
 * Whether a team still has to revoke the device.
 *
 * A thief can write a teammate's key into the account. So the team itself must show that the key has belonged to this
 * node's person. The exception is `isVouchedFor`: the user has named this very device, and the account shows it as
 * theirs. A thief could otherwise protect it, by having it admitted only to another person in the team.
 */
export function isDueInTeam(team: RootView, request: Request & { isVouchedFor: boolean }): boolean {
  const { device, isVouchedFor } = request;
  const isOwn = isVouchedFor || hasBelongedToOwnPerson(team, device);
  if (!isOwn || grantsOf(team.system, device).length === 0) return false;
  // A device that has only signed out still needs its removal, which cuts its later writes.
  return !wasRemoved(team, device) || !isCutAlready(team.system, request);
}

/** Whether an earlier removal already cuts all that the request asks for. */
function isCutAlready(system: SystemState, { device, sinceMs }: Request): boolean {
  return sinceMs === undefined || (earliestCutMs(system, device) ?? Infinity) <= sinceMs;
}

/**
 * Chooses who signs the revocation. A key can revoke only the younger keys of its person, and the order differs from
 * root to root. `phraseKeys` are the keys in this root for which the account's phrase can sign. If none of them may
 * revoke the device, the result is "this-device", even if this device may not either.
 */
export function signerIn(
  { roster, author }: RootView,
  { device, phrase }: Request,
  phraseKeys: readonly PubKey[],
): "this-device" | "phrase" | "missing-phrase" {
  if (!phraseKeys.some((key) => roster.mayRevoke(key, device))) return "this-device";
  // A given phrase signs even if this device could. That also works if a thief has removed this device.
  if (phrase !== undefined) return "phrase";
  // A device cannot remove itself. `RoleChanges` says so, which is more useful than asking for the phrase.
  return equalBytes(device, author) || roster.mayRevoke(author, device) ? "this-device" : "missing-phrase";
}
