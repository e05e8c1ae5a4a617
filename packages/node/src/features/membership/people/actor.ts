/** The key with which this node changes the members: its own, or the recovery key of its person. */
import type { Store } from "@lattice/kernel";
import {
  assert,
  coded,
  equalBytes,
  LatticeError,
  type Clock,
  type IntentionId,
  type PubKey,
  type Signer,
} from "@lattice/model";
import { recoveryKeysOf } from "./boxes.ts";
import { assertMayDateChain, chainEndOf, ingestChain, signChain, type Step } from "./key-chain.ts";
import { keysOfPhrase, openBox } from "./phrase/phrase.ts";

export interface Actor {
  readonly key: PubKey;
  /** The steps are in the log when this returns. Resolves with their ids when they are on disk. */
  write(steps: readonly Step[]): Promise<IntentionId[]>;
}

export function ownActor(root: Store): Actor {
  const write = async ({ op, cites }: Step): Promise<IntentionId> => {
    assert(op.oneofKind === "system", "a node changes members only with system ops");
    return (await root.submitSystem(op.system.op, { cites })).id;
  };
  return { key: root.author, write: (steps) => Promise.all(steps.map(write)) };
}

export function keyActor(root: Store, signer: Signer, clock: Pick<Clock, "now">): Actor {
  const key = signer.publicKey;
  return {
    key,
    write: async (steps) => {
      assertMayDateChain(root);
      const end = chainEndOf(root, key, clock.now());
      return await ingestChain(root, signChain(signer, steps, { storeId: root.id, end }));
    },
  };
}

/** Throws `permission-denied` if the phrase is not that of this node's person. */
export function actorOf(root: Store, phrase: string | undefined, clock: Clock): Actor {
  if (phrase === undefined) return ownActor(root);
  const keys = keysOfPhrase(phrase);
  const all = recoveryKeysOf(root.system, root.author);
  if (all.length === 0)
    throw new LatticeError("permission-denied", "this node's person has no recovery phrase in this store");
  for (const { key, sealed } of all) {
    const signer = openBox(keys, sealed, root.genesisHash);
    if (signer !== undefined && equalBytes(signer.publicKey, key)) return keyActor(root, signer, clock);
  }
  throw new LatticeError(
    "permission-denied",
    coded("phrase-wrong", {}, "this is not the recovery phrase of this node's person"),
  );
}
