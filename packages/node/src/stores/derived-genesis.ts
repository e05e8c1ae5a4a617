/**
 * The genesis of a child store whose id follows from its parent, its name and its type (weaver.md §7). Pure.
 *
 * Admins who create such a child while apart write the same genesis, so they get one store. No member's key can sign
 * it, because that would differ between them. The key is derived too, and need not be secret: the author of a child's
 * genesis has no rights, and only an admin can add a child to its parent.
 */
import { createGenesis, type Offered, type Store } from "@lattice/kernel";
import { sha256, sha256Parts, signerFromSeed, u64be, utf8, type Hash } from "@lattice/model";
import type { StoreType } from "@lattice/store";

const CONTEXT = utf8("lattice/derived-child/1");

export interface DerivedChild {
  /** The genesis of the parent. */
  readonly parent: Pick<Store["history"]["genesis"]["intention"], "hash" | "timestamp">;
  readonly name: string;
  readonly type: StoreType;
  /** The number of its destroyed predecessors. */
  readonly generation: number;
  readonly windowMs?: number | undefined;
}

export function derivedGenesis({
  parent,
  name,
  type,
  generation,
  windowMs,
}: DerivedChild): Offered & { hash: Hash } {
  const seed = sha256Parts(CONTEXT, parent.hash, u64be(BigInt(generation)), utf8(name));
  return createGenesis({
    type,
    signer: signerFromSeed(seed),
    hlc: { tick: () => parent.timestamp },
    random: { bytes: (count) => sha256(seed).slice(0, count) },
    parent: parent.hash,
    windowMs,
    // A new version or layout must not change the id, so such a store is upgraded after its genesis.
    schema: type.oldestSchema ?? (type.layoutOf && 1),
  });
}
