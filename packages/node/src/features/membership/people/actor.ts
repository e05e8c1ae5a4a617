/** The key with which this node changes the members: its own, or the recovery key of its person. */
import type { Store } from "@lattice/kernel";
import { assert, type Clock, type IntentionId, type PubKey, type Signer } from "@lattice/model";
import { assertMayDateChain, chainEndOf, ingestChain, signChain, type Step } from "./key-chain.ts";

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
