/**
 * Lists the gaps of an account before a step that gives up data, such as a sign-out (accounts.md). A *gap* is something
 * that the recovery phrase and a keeper would not bring back.
 *
 * A keeper may have lost what it has once confirmed, as after a restore from a backup. So only a keeper that answers
 * now counts here, and only with what it confirms in its present session.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type Hash, type PubKey } from "@lattice/model";
import type { AccountParts } from "./account-parts.ts";
import type { OwnAccount } from "./own-account.ts";
import { needsOnlyTime, type Gap } from "./recovery/gap-rules.ts";
import { recoveryGaps } from "./recovery-gaps.ts";

/** A long upload takes more time than the user would wait. After this many checks, its gap is reported. */
const CHECKS_MAX = 3;

/** A keeper that has just answered for one root store. */
interface Answer {
  /** Names the team or the account. A sync may replace its `Store` object, but this hash stays. */
  readonly genesisHash: Hash;
  readonly keeper: PubKey;
}

/** Syncs with the keepers and shares the encryption keys that are due, but changes nothing else. */
export async function confirmedGaps(parts: AccountParts, signal: AbortSignal): Promise<Gap[]> {
  // The node may write during a check, such as a new encryption key after another device has signed out. So the check
  // is repeated while the keepers only need more time.
  for (let attempt = 1; ; attempt++) {
    const gaps = await checkOnce(parts, signal);
    if (!needsOnlyTime(gaps) || attempt === CHECKS_MAX) return gaps;
  }
}

async function checkOnce(parts: AccountParts, signal: AbortSignal): Promise<Gap[]> {
  const { own } = parts;
  const roots = own.root === undefined ? [] : [own.root, ...own.teams()];
  const answersByRoot = await Promise.all(roots.map((root) => askKeepers(own, root, signal)));
  const answers = answersByRoot.flat();
  const hasAnswered = (root: Store, key: PubKey): boolean =>
    answers.some(
      ({ genesisHash, keeper }) => equalBytes(genesisHash, root.genesisHash) && equalBytes(keeper, key),
    );
  return await recoveryGaps(parts, hasAnswered);
}

/** Gives the keepers of a root this device's writes, and returns those that answer afterwards. */
async function askKeepers(own: OwnAccount, root: Store, signal: AbortSignal): Promise<Answer[]> {
  const { genesisHash } = root;
  await own.ports.custody.catchUp(root, signal);
  // The sync may have replaced the `Store` object, or closed it.
  const current = own.storeOf(genesisHash);
  // A *circle* is a part of a team with keys of its own. A key that this device has not shared yet is a gap.
  if (current !== undefined) await own.encryption.offerCircleKeys(current);
  const statuses = current === undefined ? [] : await own.encryption.keepers.status(current);
  return statuses
    .filter(({ isOnline }) => isOnline)
    .map(({ identity }) => ({ genesisHash, keeper: identity }));
}
