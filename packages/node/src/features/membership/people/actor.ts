/**
 * Chooses the key that signs when this node changes the members of a *root*, a team's top store (people.md §4). That
 * key is the *actor*. Usually it is the node's own key. If the user has typed their recovery phrase, it is the
 * *recovery key* that the phrase decrypts.
 *
 * Among the keys of one user (a *person*), an older key can remove a younger one, and the recovery key is usually the
 * oldest. So Ben needs his phrase to remove his old laptop from his new phone. Callers plan their ops once, as unsigned
 * `Step`s, and write them with either key.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  assert,
  coded,
  LatticeError,
  reason,
  type Clock,
  type IntentionId,
  type PubKey,
  type Reason,
  type Signer,
} from "@lattice/model";
import { boxTag, recoveryKeysOf, recoveryKeysWith } from "./recovery-keys.ts";
import { assertMayDateChain, chainEndOf, ingestChain, signChain, type Step } from "./key-chain.ts";
import { keysOfPhrase, openKey } from "./phrase/phrase.ts";

/** A store learns of a newer phrase with its next sync. */
export const SYNC_AND_RETRY = reason`let this one sync, and ${advice("retry", "try again")}`;

export interface Actor {
  readonly key: PubKey;
  /** The steps are in the log as soon as this returns. The promise resolves with their ids when they are on disk. */
  write(steps: readonly Step[]): Promise<IntentionId[]>;
}

/** This node's own key. All steps are submitted before any is awaited, so that no other write comes between them. */
export function ownActor(root: Store): Actor {
  const write = async ({ op, cites }: Step): Promise<IntentionId> => {
    assert(op.oneofKind === "system", "a node changes members only with system ops");
    return (await root.submitSystem(op.system.op, { cites })).id;
  };
  return { key: root.author, write: (steps) => Promise.all(steps.map(write)) };
}

/**
 * The kernel signs only with the node's key. So this signs the steps itself, and adds them to the log as if a peer had
 * sent them.
 */
export function keyActor(root: Store, signer: Signer, clock: Pick<Clock, "now">): Actor {
  const key = signer.publicKey;
  return {
    key,
    write: async (steps) => {
      // A node can later correct the dates of its own writes, but not of another key's. So it refuses to sign those
      // while its clock is ahead.
      assertMayDateChain(root);
      const end = chainEndOf(root, key, clock.now());
      return await ingestChain(root, signChain(signer, steps, { storeId: root.id, end }));
    },
  };
}

/**
 * The recovery key that the phrase opens, or this node's key if no phrase is given. Throws `permission-denied` for a
 * wrong phrase.
 */
export function actorOf(root: Store, phrase: string | undefined, clock: Clock): Actor {
  if (phrase === undefined) return ownActor(root);
  const keys = keysOfPhrase(phrase);
  const recoveries = recoveryKeysOf(root.system, root.author);
  if (recoveries.length === 0)
    throw new LatticeError("permission-denied", "this node's person has no recovery phrase in this store");

  for (const recovery of recoveries) {
    const signer = openKey(keys, recovery, root.genesisHash);
    if (signer !== undefined) return keyActor(root, signer, clock);
  }
  const text = mayBeNewer("this is not the recovery phrase of this node's person", SYNC_AND_RETRY);
  throw new LatticeError("permission-denied", coded("phrase-wrong", {}, text));
}

/** The oldest recovery key that has a role and that the phrase opens, whichever person it belongs to. */
export function findActor(root: Store, phrase: string, clock: Clock): Actor | undefined {
  const { system, genesisHash } = root;
  const keys = keysOfPhrase(phrase);
  // A phrase finds its key by a *tag*, a hash of the phrase's public key that the log has beside the recovery key.
  // Anybody can copy a tag, so each key with it is tried.
  for (const recovery of recoveryKeysWith(system, boxTag(keys.publicKey, genesisHash))) {
    const signer = openKey(keys, recovery, genesisHash);
    if (signer !== undefined) return keyActor(root, signer, clock);
  }
  return undefined;
}

/**
 * Words the refusal of a phrase that this node does not know. The node cannot tell a mistake from a phrase that another
 * device has made meanwhile, so the text has a step for each.
 */
export function mayBeNewer(fact: string, stepIfNewer: Reason): Reason {
  return reason`${fact}: correct it if it is a mistake; if you have made it on another device, first ${stepIfNewer}`;
}
