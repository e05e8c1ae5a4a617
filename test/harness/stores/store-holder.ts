/**
 * One member's machine without a node: a root of keys and values, and its children. It writes through the kernel's own
 * calls, and its places in memory outlast their stores, which close after the test.
 *
 *   const ann = await StoreHolder.found("ann", { isEncrypted: true });
 *   const ben = await ann.admit("ben");
 *   await ann.put("k", "v");
 *   await ben.pull(ann);
 *   const notes = await ann.createChild(rows, { windowMs: DAY_MS });
 *   await syncStores(notes, await ben.openChild(rows, logOf(notes)[0]!));
 */
import { onTestFinished } from "vitest";
import { memoryPlace } from "../../../packages/handle/src/memory/memory-place.ts";
import {
  createGenesis,
  openStoreAt,
  type Offered,
  type OpenStoreAtOptions,
  type Store,
  type StorePlace,
} from "../../../packages/kernel/src/index.ts";
import { RootRoles, unlock } from "../../../packages/kernel/src/internal.ts";
import { recipientOf, RootCipher } from "../../../packages/keyring/src/index.ts";
import { kvstore, type KvStoreClient } from "../../../packages/kvstore/src/index.ts";
import {
  HybridClock,
  sha256,
  toHex,
  utf8,
  type Random,
  type Signer,
} from "../../../packages/model/src/index.ts";
import type { StoreType } from "../../../packages/store/src/index.ts";
import { NONCE_BYTES, PEOPLE_LEVEL, Role } from "../../../packages/systemstore/src/index.ts";
import { FakeClock } from "../../../packages/proof/testkit/src/fakes/fake-clock.ts";
import { FakeRandom } from "../../../packages/proof/testkit/src/fakes/fake-random.ts";
import { seedNamed, signerNamed } from "../../../packages/proof/testkit/src/fakes/named-keys.ts";
import { SEED } from "../effort.ts";
import { logOf } from "./team.ts";

const NOTHING = new Uint8Array(0);

/** A device shares these with those that it admits. */
interface StoreHolderOptions {
  readonly isEncrypted?: boolean;
  readonly clock?: FakeClock;
  readonly random?: Random;
}

export class StoreHolder {
  readonly name: string;
  readonly signer: Signer;
  readonly isEncrypted: boolean;
  readonly clock: FakeClock;
  readonly random: Random;
  /** These three are new after each `open`. A plain root does not use the cipher. */
  hlc!: HybridClock;
  cipher!: RootCipher;
  root!: Store<KvStoreClient>;
  readonly #roles = new RootRoles(() => this.root.system);
  readonly #places = new Map<string, StorePlace>();

  constructor(name: string, options: StoreHolderOptions = {}) {
    this.name = name;
    this.signer = signerNamed(name);
    this.isEncrypted = options.isEncrypted ?? false;
    this.clock = options.clock ?? new FakeClock();
    this.random = options.random ?? new FakeRandom(SEED);
  }

  static found(name: string, options: StoreHolderOptions = {}): Promise<StoreHolder> {
    return new StoreHolder(name, options).open();
  }

  /** Creates a root as release 0.3 did. A store that is opened with a genesis is not raised. */
  static async foundAtLevel3(name: string, options: StoreHolderOptions = {}): Promise<StoreHolder> {
    const [genesis] = (await StoreHolder.found(name, options)).all();
    const device = await new StoreHolder(name, options).open(genesis);
    await device.root.raise({ level: PEOPLE_LEVEL });
    return device;
  }

  /** Admits a device, which gets a copy of the log so far. */
  async admit(name: string, role = Role.WRITER): Promise<StoreHolder> {
    const device = new StoreHolder(name, this);
    const admit = { member: device.signer.publicKey, role, secretHash: NOTHING, name };
    await this.root.submitSystem({ oneofKind: "admit", admit });
    await device.open(this.all()[0]);
    await device.pull(this);
    return device;
  }

  /** Cuts the member's writes in the root after those that this device has. With a role, the member steps down to it. */
  async remove({ signer: { publicKey: member } }: StoreHolder, role = Role.UNSPECIFIED): Promise<void> {
    const tips = this.root.history.local.tips(member).map(({ id }) => id);
    const nonce = this.random.bytes(NONCE_BYTES);
    const revoke = { member, role, nonce, tips, after: NOTHING, children: [], sinceMs: 0n };
    await this.root.submitSystem({ oneofKind: "revoke", revoke }, { cites: tips });
  }

  /** Takes everything in the other's root. */
  async pull(other: StoreHolder): Promise<void> {
    await this.root.ingest(other.all().slice(1));
    if (this.isEncrypted) await unlock(this.root);
    await this.root.state!.rebuilt();
  }

  /** Returns the log of the root. */
  all(): Offered[] {
    return logOf(this.root);
  }

  async put(key: string, value: string): Promise<void> {
    await this.root.methods.put({ key: utf8(key), value: utf8(value) });
  }

  async get(key: string): Promise<string | undefined> {
    const { value } = await this.root.methods.get({ key: utf8(key) });
    return value && new TextDecoder().decode(value);
  }

  /** Opens the root, or opens it again after it was closed. An empty place gets the genesis. Default: a new one. */
  async open(genesis?: Offered): Promise<this> {
    const self = recipientOf(seedNamed(this.name));
    this.hlc = new HybridClock(this.clock);
    this.cipher = new RootCipher({ self, random: this.random, write: (op) => this.root.submitNote(op) });
    this.root = await this.#openAt("root", { type: this.#typeOf(kvstore), ...(genesis && { genesis }) });
    return this;
  }

  /** The root does not list the child. */
  createChild<Client>(
    type: StoreType<Client>,
    options: { windowMs?: number; schema?: number } = {},
  ): Promise<Store<Client>> {
    const { signer, random, hlc } = this;
    const parent = this.root.genesisHash;
    return this.openChild(
      type,
      createGenesis({ type: this.#typeOf(type), signer, random, hlc, parent, ...options }),
    );
  }

  /** Opens this device's copy of a child, which is new the first time. After a change of roles, call its `reconsider`. */
  openChild<Client>(type: StoreType<Client>, genesis: Offered): Promise<Store<Client>> {
    return this.#openAt(toHex(sha256(genesis.body)), {
      type: this.#typeOf(type),
      genesis,
      roles: this.#roles,
    });
  }

  #typeOf<Client>(type: StoreType<Client>): StoreType<Client> {
    return this.isEncrypted ? this.cipher.typeOf(type) : type;
  }

  async #openAt<Client>(
    name: string,
    options: Pick<OpenStoreAtOptions<Client>, "type" | "genesis" | "roles">,
  ): Promise<Store<Client>> {
    const { signer, clock, random, hlc } = this;
    const place = this.#places.get(name) ?? memoryPlace(name);
    this.#places.set(name, place);
    const store = await openStoreAt({ ...options, place, signer, clock, random, hlc });
    onTestFinished(() => store.close());
    return store;
  }
}
