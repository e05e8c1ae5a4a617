/**
 * Makes a root store as an earlier release has left it, from raw operations. No node creates such a store any more.
 *
 *     const ben = await mesh.node("ben");
 *     const [his] = await createOldStore(mesh, { members: [[ben, Role.WRITER]] });
 *
 * Its owner is the device "founder". While no admin's node has the store, nothing migrates it.
 */
import { createGenesis, type Store } from "../../../packages/kernel/src/index.ts";
import { agreementOps } from "../../../packages/kernel/src/state/agreement.ts";
import {
  decodeIntention,
  HybridClock,
  storeIdOf,
  type Intention,
  type Signer,
} from "../../../packages/model/src/index.ts";
import { signChain, systemStep, type Step } from "../../../packages/node/src/internal-people.ts";
import type { Node } from "../../../packages/node/src/index.ts";
import type { NodeParts } from "../../../packages/node/src/node-parts.ts";
import type { Role } from "../../../packages/systemstore/src/index.ts";
import type { Mesh } from "./mesh.ts";

interface OldStore {
  /** The nodes that get a copy. The founder admits each, except itself. */
  readonly members: readonly (readonly [Node, Role])[];
  readonly founder?: Signer;
  /** Default: 0, which is that of release 0.1. */
  readonly level?: number;
  /** What the founder writes after the admissions. */
  readonly steps?: (genesis: Intention) => readonly Step[];
}

class PartsOfNode {
  readonly parts: NodeParts;

  constructor(parts: NodeParts) {
    this.parts = parts;
  }
}

/** Resolves with the members' copies of the store "notes", in their order. */
export async function createOldStore(mesh: Mesh, wanted: OldStore): Promise<Store[]> {
  const { members, founder = mesh.signer("founder"), level, steps } = wanted;
  const type = members[0]![0].types[0]!;
  const hlc = new HybridClock(mesh.clock);
  const genesis = createGenesis({ type, schema: 1, signer: founder, hlc, random: mesh.random });
  const first = decodeIntention(genesis.body) as Intention;
  const admissions = members
    .filter(([node]) => String(node.self) !== String(founder.publicKey))
    .map(([{ self: member, name }, role]) =>
      systemStep({ oneofKind: "admit", admit: { member, role, name, secretHash: new Uint8Array(0) } }),
    );
  const all = [
    systemStep({ oneofKind: "setName", setName: { name: "notes" } }),
    ...agreementOps(level ? { level } : {}).map((op) => ({ op })),
    ...admissions,
    ...(steps?.(first) ?? []),
  ];
  const end = { prev: first.id, prevSeq: 0, grants: [], timestamp: first.timestamp + 1n };
  const chain = signChain(founder, all, { storeId: storeIdOf(first.hash), end });

  const copies: Store[] = [];
  for (const [node] of members) {
    const { stores, inventory } = node.service(PartsOfNode).parts;
    for (const [other] of members) if (other !== node) inventory.putAddresses(other.self, other.addresses());
    const store = (await stores.begin(genesis, { inviter: undefined })).store!;
    await store.ingest(chain);
    copies.push(store);
  }
  return copies;
}
