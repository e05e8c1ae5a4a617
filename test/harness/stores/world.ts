/**
 * The genesis of one store, intentions that a test forges for it, and copies of it in memory.
 *
 *   const world = new World();
 *   const admission = world.admit(ann);
 *   const write = world.forge(ann, world.first, { ops: putOps("k", "v") });
 *   world.replica().ingest([admission, write]);     // the synchronous core
 *   await (await world.store()).ingest([admission]); // the driver around it
 *
 * A `Team` is a world with several writers, and `sessions.ts` joins their copies. A `StoreHolder` writes through the kernel's
 * own calls instead, and has encryption, children and archives.
 */
import { begin } from "../../../packages/kernel/src/driver/open-store.ts";
import {
  createGenesis,
  LOG_TABLES,
  Replica,
  stateTables,
  Store,
  type Offered,
  type ReplicaOptions,
} from "../../../packages/kernel/src/index.ts";
import { kvstore, type KvStoreClient } from "../../../packages/kvstore/src/index.ts";
import {
  decodeIntention,
  encodeIntention,
  HybridClock,
  signIntention,
  storeIdOf,
  type Intention,
  type IntentionFields,
  type Signer,
  type StoreId,
} from "../../../packages/model/src/index.ts";
import { MemoryStorage, type MemoryStorageOptions } from "../../../packages/storage/src/index.ts";
import type { StoreType } from "../../../packages/store/src/index.ts";
import { Role } from "../../../packages/systemstore/src/index.ts";
import { FakeClock } from "../../../packages/proof/testkit/src/fakes/fake-clock.ts";
import { signerNamed } from "../../../packages/proof/testkit/src/fakes/named-keys.ts";
import { admitOps, putOps } from "./ops.ts";

/** The time of the genesis, at which a new `FakeClock` starts too. */
export const START_MS = new FakeClock().now();

export const owner = signerNamed("owner");

/** Always returns the same bytes. */
export const noRandom = { bytes: (count: number) => new Uint8Array(count).fill(7) };

export interface Forged extends Offered {
  readonly intention: Intention;
  readonly signature: Uint8Array;
}

export type Disk = MemoryStorageOptions["disk"];

/** By default, a copy has only the genesis, an empty state, and a clock that stands still. */
export type CopyOptions<Client = unknown> = Partial<ReplicaOptions> & { readonly type?: StoreType<Client> };

export class World {
  readonly owner = owner;
  readonly type: StoreType;
  readonly genesis: Offered;
  readonly first: Intention;
  readonly storeId: StoreId;
  readonly #hlc = new HybridClock(new FakeClock());

  constructor(type: StoreType = kvstore) {
    this.type = type;
    this.genesis = createGenesis({ type, signer: this.owner, hlc: this.#hlc, random: noRandom });
    this.first = decodeIntention(this.genesis.body) as Intention;
    this.storeId = storeIdOf(this.first.hash);
  }

  admit(
    member: Signer,
    role: Role = Role.WRITER,
    on: Intention = this.first,
    by: Signer = this.owner,
  ): Forged {
    return this.forge(by, on, { ops: admitOps(member, role) });
  }

  /** Creates an intention with the parent `prev`. By default, it is later than all before. */
  forge(signer: Signer, prev: Pick<Intention, "id" | "seq">, fields: Partial<IntentionFields> = {}): Forged {
    const intention = encodeIntention({
      storeId: this.storeId,
      author: signer.publicKey,
      seq: prev.seq + 1,
      timestamp: fields.timestamp ?? this.#hlc.tick(),
      storePrev: prev.id,
      condition: [],
      ops: putOps("k", "v"),
      ...fields,
    });
    return signed(intention, signer);
  }

  /** Opens a store whose state has caught up with its log. By default, it is the owner's. */
  async store<Client = KvStoreClient>(options: CopyOptions<Client> = {}): Promise<Store<Client>> {
    const store = this.storeBeforeCatchUp(options);
    await store.catchUp();
    return store;
  }

  storeBeforeCatchUp<Client = KvStoreClient>(options: CopyOptions<Client> = {}): Store<Client> {
    const parts = this.#parts({ signer: this.owner, ...options });
    return new Store({
      ...parts,
      type: parts.type as StoreType<Client>,
      instance: new Uint8Array(8).fill(5),
    });
  }

  /** Opens a replica whose state has caught up with its log. By default, its signer is not a member. */
  replica(options: CopyOptions = {}): Replica {
    const replica = this.replicaBeforeCatchUp(options);
    while (replica.catchUp().more);
    return replica;
  }

  replicaBeforeCatchUp(options: CopyOptions = {}): Replica {
    return new Replica(this.#parts(options));
  }

  #parts(options: CopyOptions): ReplicaOptions {
    const { type = this.type, signer = signerNamed("reader"), clock = new FakeClock() } = options;
    const { log = memoryLog(this), state = memoryState(type), hlc = new HybridClock(clock) } = options;
    return { ...options, type, signer, clock, log, state, hlc };
  }
}

/** Creates a log that has only the genesis. */
export function memoryLog({ genesis }: { readonly genesis: Offered }, disk?: Disk): MemoryStorage {
  const log = new MemoryStorage({ tables: LOG_TABLES, ...(disk && { disk }) });
  begin(log, genesis, noRandom);
  return log;
}

export function memoryState(type: StoreType, disk?: Disk): MemoryStorage {
  return new MemoryStorage({ tables: stateTables(type), ...(disk && { disk }) });
}

export function signed(intention: Intention, signer: Signer): Forged {
  return { intention, body: intention.body, signature: signIntention(signer, intention.hash) };
}

export function unsigned({ body }: Offered): Offered {
  return { body, signature: undefined };
}
