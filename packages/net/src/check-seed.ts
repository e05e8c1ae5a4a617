import { LatticeError, SEED_BYTES } from "@lattice/model";

export function checkSeed(seed: Uint8Array): void {
  if (seed.length !== SEED_BYTES)
    throw new LatticeError("invalid-argument", `the seed must have ${SEED_BYTES} bytes, not ${seed.length}`);
}
