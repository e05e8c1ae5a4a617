/** Any member can admit as many keys to its own person as it likes. */
import type { Store } from "@lattice/kernel";
import { signerFromSeed, systemClock, systemRandom, type Signer } from "@lattice/model";
import { admission, keyActor, ownActor } from "@lattice/node/internal/people";
import { Role } from "@lattice/systemstore";

export const FLOOD_KEY_COUNT = 4_000;
const BATCH_COUNT = 1_000;

/** Admits a reader, and returns a function with which that one admits further keys. */
export async function keyFloodIn(root: Store): Promise<(count: number) => Promise<void>> {
  const seat = {
    genesisHash: root.genesisHash,
    person: root.system.personOf(root.author),
    role: Role.READER,
  };
  const reader = newKey();
  await ownActor(root).write([admission(reader, seat, {})]);
  return async (count) => {
    for (let left = count; left > 0; left -= BATCH_COUNT) {
      const steps = Array.from({ length: Math.min(left, BATCH_COUNT) }, () => admission(newKey(), seat, {}));
      await keyActor(root, reader, systemClock).write(steps);
    }
  };
}

function newKey(): Signer {
  return signerFromSeed(systemRandom.bytes(32));
}
