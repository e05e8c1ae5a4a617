/**
 * The first step of removing a lost or stolen device: it revokes the device in the account, and returns the plan that
 * the teams then follow (accounts.md). Driver of removal-rules.ts.
 *
 * The checks come first, as dry runs of the whole removal, so that a refusal changes nothing. They refuse if a team
 * would lose data, or if the user would lose a phrase that they may need.
 *
 * With `sinceMs`, the time of a theft, the revocation *cuts* the device's writes since then: they lose their effect. A
 * *root* is the top store of a team or of the account.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  adviceIn,
  bytesKey,
  joinReasons,
  LatticeError,
  reason,
  reasonOf,
  type PubKey,
} from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import { includesBytes } from "../../members/key-checks.ts";
import { assertKeepsNewerPhrase } from "../../members/newer-phrase.ts";
import type { RoleOutcome } from "../../members/role-steps.ts";
import { cutTimeAfterFounding } from "../../people/cut-time-after-founding.ts";
import { ROWS_TYPE } from "../data-store.ts";
import { newerRecoveryKeys } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { devicesAddedBy, earliestCutMs, hasBelongedToOwnPerson, type AccountView } from "./device-history.ts";
import type { RemovalPlan, RemovalRequest, RemovalParts } from "./removal-plan.ts";
import { mayTakePhraseUnasked, stepsInAccount } from "./removal-rules.ts";
import { returnAdvice } from "./return-advice.ts";
import { onlyEarlierPhraseRemoves, revokeDevice } from "./revoke-device.ts";

export async function removeFromAccount(asked: RemovalRequest, parts: RemovalParts): Promise<RemovalPlan> {
  const { own, account } = parts;
  const request = withEarlierPhrase(asked, parts);
  const { device, phrase } = request;
  if (phrase !== undefined) own.phrase.assert(phrase);
  const admittingRoot = rootThatAdmitted(device, parts);
  // Say Ben has lost his phrase, and made a *newer* one on his phone. It would go with the phone, and lock him out. It
  // is at stake unless he gives the account's phrase or accepts the loss. The teams then sync with their keepers
  // (`tell`) to find it. The account always does, because this node can undo only those writes of a thief that it has.
  const isPhraseAtStake = mayTakePhraseUnasked(request);
  const roots = isPhraseAtStake ? [account, ...own.otherRoots()] : [account];
  await Promise.all(roots.map((root) => own.encryption.keepers.tell(root)));
  const hasNewerPhrase = (root: Store): boolean => newerRecoveryKeys(own.notes, root).length > 0;
  if (isPhraseAtStake && roots.some(hasNewerPhrase)) await assertSparesNewerPhrase(parts, request);

  const nameOf = rememberNames(own, admittingRoot);
  // A repeated removal without a time uses the time of the earlier removal, so that the remaining teams get the same
  // cut.
  const sinceMs = request.sinceMs ?? earliestCutMs(account.system, device);
  const view = { system: account.system, founder: account.history.genesis.intention.author };
  // A cut from too early a time would undo the creation of the account, so it starts after that at the earliest. Only
  // the rules need this time: each revocation takes `sinceMs`, and moves it for its own root.
  const accountCutMs = cutTimeAfterFounding(account, [device], sinceMs);
  const verdict = stepsInAccount(view, {
    ...request,
    sinceMs: accountCutMs,
    isInAccount: admittingRoot === account,
  });
  if (verdict.kind === "too-late-to-keep") throw tooLateToKeep(own, verdict.device, nameOf);

  let outcome: RoleOutcome | undefined;
  for (const step of verdict.steps) {
    if (step === "ask-teams") await assertNoTeamRefuses(parts, asked);
    else if (step === "open-private-rows") await openPrivateRows(own);
    else outcome = await revokeDevice(own, account, { ...request, sinceMs });
  }

  return planForTeams({ ...request, sinceMs, nameOf }, { own, view, outcome });
}

/**
 * A cut takes along the devices that `device` has added, except those in `keep`. The teams keep every device that the
 * account keeps. `outcome` is undefined if the account had nothing to revoke.
 */
function planForTeams(
  request: RemovalRequest & Pick<RemovalPlan, "nameOf">,
  { own, view, outcome }: { own: OwnAccount; view: AccountView; outcome: RoleOutcome | undefined },
): RemovalPlan {
  const { device, keep = [] } = request;
  const revoked = outcome?.devices ?? [];
  // After a dry run, the account still has the devices that would go.
  const staying = own.devices.filter((key) => !includesBytes(revoked, key));
  return {
    ...request,
    keep: [...staying, ...keep],
    devices: [device, ...devicesAddedBy(view, device, staying)],
    revoked,
    warnings: outcome?.warnings ?? [],
  };
}

/**
 * Recognizes a given phrase as that of an earlier account, if only that phrase can remove the device from some team. It
 * cannot act in the present account, so it is accepted only once the device is out of the account.
 */
function withEarlierPhrase(request: RemovalRequest, { own, account }: RemovalParts): RemovalRequest {
  const { device, phrase } = request;
  if (phrase === undefined || account.system.isMember(device)) return request;
  const isEarlier = own.teams().some((team) => onlyEarlierPhraseRemoves(own, team, { device, phrase }));
  return isEarlier ? { ...request, phrase: undefined, earlierPhrase: phrase } : request;
}

/**
 * Returns the root that has admitted the device: the account, or a team if the device is older than the account. Throws
 * unless the key is a device there.
 */
function rootThatAdmitted(device: PubKey, { own, account }: RemovalParts): Store {
  const root = account.system.admissionOf(device)
    ? account
    : own.teams().find((team) => hasBelongedToOwnPerson(team, device));
  // A device is a key of no special kind, unlike an invite or a recovery key.
  if (root?.system.kindOf(device) === KeyKind.UNSPECIFIED) return root;
  throw new LatticeError("not-found", "the account has never had this device");
}

/** The names are read before the removal, because its cut can undo the write that has named a device. */
function rememberNames(own: OwnAccount, root: Store): RemovalPlan["nameOf"] {
  const nameByKey = new Map(own.devices.map((key) => [bytesKey(key), own.nameOf(key)]));
  return (key) => nameByKey.get(bytesKey(key)) ?? (root.system.deviceName(key) || own.nameOf(key));
}

async function assertSparesNewerPhrase(parts: RemovalParts, request: RemovalRequest): Promise<void> {
  const { teams, warnings } = await parts.dryRun(request);
  const ofTeams = teams.flatMap(({ outcome }) => outcome.warnings ?? []);
  const alternative = reason`, or ${advice("without-phrase", "go on without it")}`;
  assertKeepsNewerPhrase([...ofTeams, ...warnings], alternative);
}

/**
 * Throws if some team would refuse because data would be lost, so that the user decides while the device is still in
 * all of them. No other failure stops the removal, because a stolen device must leave the account even if a team cannot
 * remove it.
 */
async function assertNoTeamRefuses(parts: RemovalParts, request: RemovalRequest): Promise<void> {
  // Unlike a plain dry run, a *rehearsal* fetches what only the device holds, and fails if the real removal would.
  const { failures } = await parts.dryRun({ ...request, isRehearsal: true });
  const refusals = failures
    .map(({ team, error }) => reason`${team}: ${reasonOf(error)}`)
    .filter((refusal) => adviceIn(refusal).some(({ kind }) => kind === "force"));
  // `force` accepts the losses of all teams, so the error names them all.
  if (refusals.length > 0) throw new LatticeError("failed-precondition", joinReasons(refusals, "; "));
}

/**
 * A device that is removed without a time can still deliver its last writes, but only into a store that this node has.
 * It may have created the account's private tables while offline, so this node creates that store too.
 */
async function openPrivateRows(own: OwnAccount): Promise<void> {
  if (own.ports.stores.types.some(({ type }) => type === ROWS_TYPE)) await own.privateStore(ROWS_TYPE);
}

function tooLateToKeep(own: OwnAccount, gone: PubKey, nameOf: RemovalPlan["nameOf"]): LatticeError {
  const text = reason`it is too late to keep ${nameOf(gone)}, which is removed already: to bring it back, go to that device, and ${returnAdvice(own.teams(), gone)}`;
  return new LatticeError("failed-precondition", text);
}
