/**
 * Lists the gaps of an account before a step that gives up data, such as a sign-out (accounts.md).
 *
 * A keeper may have lost what it has once confirmed, as after a restore from a backup. So only a keeper that answers now
 * counts here, and only with what it confirms in its present session.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type Hash, type PubKey } from "@lattice/model";
import type { AccountParts } from "./account-parts.ts";
import type { OwnAccount } from "./own-account.ts";
import { recoveryGaps, type Gap } from "./recovery-gaps.ts";

/** A long upload needs more time than the user would wait, so it ends in a refusal. */
const CHECKS_MAX = 3;

interface Answer {
  /** A root keeps its genesis hash when it switches to another `Store`. */
  readonly genesisHash: Hash;
  readonly keeper: PubKey;
}

/** Syncs with the keepers and passes keys on, and changes nothing else. */
export async function confirmedGaps(parts: AccountParts, signal: AbortSignal): Promise<Gap[]> {
  // The node may write during a check, such as a new key after another device has signed out.
  for (let attempt = 1; ; attempt++) {
    const gaps = await checkOnce(parts, signal);
    const unkept = gaps.filter(({ kind }) => kind === "unkept");
    const needsOnlyTime = unkept.length > 0 && unkept.every(({ isClosing }) => isClosing === true);
    if (!needsOnlyTime || attempt === CHECKS_MAX) return gaps;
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
  // The sync may have switched the root, or closed it.
  const current = own.storeOf(genesisHash);
  if (current !== undefined) await own.encryption.offerCircleKeys(current);
  const statuses = current === undefined ? [] : await own.encryption.keepers.status(current);
  return statuses
    .filter(({ isOnline }) => isOnline)
    .map(({ identity }) => ({ genesisHash, keeper: identity }));
}
