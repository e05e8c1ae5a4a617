/** Devices that each have a copy of an encrypted root. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createGenesis,
  directoryPlace,
  openStoreAt,
  type Offered,
  type OpenStoreAtOptions,
  type Store,
  type StorePlace,
} from "@lattice/kernel";
import { unlock } from "@lattice/kernel/internal";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import {
  HybridClock,
  sha256,
  signerFromSeed,
  systemClock,
  systemRandom as random,
  utf8,
  type Clock,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { NONCE_BYTES, PEOPLE_LEVEL, Role } from "@lattice/systemstore";
import { onTestFinished } from "vitest";
import { recipientOf, RootCipher } from "../src/index.ts";

const NOTHING = new Uint8Array(0);

/** The store is removed after the test. */
export async function open<Client>(
  options: Omit<OpenStoreAtOptions<Client>, "place"> & { place?: StorePlace | undefined },
): Promise<Store<Client>> {
  const directory = mkdtempSync(join(tmpdir(), "lattice-keyring-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const store = await openStoreAt({ ...options, place: options.place ?? directoryPlace(directory) });
  onTestFinished(() => store.close());
  return store;
}

export class Device {
  readonly seed: Uint8Array;
  readonly signer;
  clock: Clock = systemClock;
  cipher!: RootCipher;
  root!: Store<KvStoreClient>;

  constructor(name: string) {
    this.seed = sha256(utf8(name));
    this.signer = signerFromSeed(this.seed);
  }

  static async found(name: string): Promise<Device> {
    const device = await new Device(name).open();
    await device.root.raise({ level: PEOPLE_LEVEL });
    return device;
  }

  async open(genesis?: Offered): Promise<this> {
    const write = (op: weaver.SystemOp) => this.root.submitNote(op);
    this.cipher = new RootCipher({ self: recipientOf(this.seed), random, write });
    const { signer, clock } = this;
    this.root = await open({
      place: this.root?.place,
      signer,
      clock,
      type: this.cipher.typeOf(kvstore),
      ...(genesis && { genesis }),
    });
    return this;
  }

  openChild(): Promise<Store<KvStoreClient>> {
    const { signer, root } = this;
    const type = this.cipher.typeOf(kvstore);
    const genesis = createGenesis({
      type,
      signer,
      random,
      hlc: new HybridClock(systemClock),
      parent: root.genesisHash,
    });
    return open({ signer, type, genesis, roles: root.system });
  }

  /** Admits a device, which gets a copy of the log so far. */
  async admit(name: string, role = Role.WRITER): Promise<Device> {
    const device = new Device(name);
    await this.root.submitSystem({
      oneofKind: "admit",
      admit: { member: device.signer.publicKey, role, secretHash: NOTHING, name },
    });
    await device.open(this.all()[0]);
    await device.pull(this);
    return device;
  }

  async remove({ signer: { publicKey: member } }: Device): Promise<void> {
    const tips = this.root.history.local.tips(member).map(({ id }) => id);
    const revoke = {
      member,
      role: Role.UNSPECIFIED,
      nonce: random.bytes(NONCE_BYTES),
      tips,
      after: NOTHING,
      children: [],
      sinceMs: 0n,
    };
    await this.root.submitSystem({ oneofKind: "revoke", revoke }, { cites: tips });
  }

  all(): Offered[] {
    return Array.from(this.root.log.records({ from: 1 }), ({ intention, signature }) => ({
      body: intention.body,
      signature,
    }));
  }

  async pull(other: Device): Promise<void> {
    await this.root.ingest(other.all().slice(1));
    await unlock(this.root);
    await this.root.state!.rebuilt();
  }

  async put(key: string, value: string): Promise<void> {
    await this.root.methods.put({ key: utf8(key), value: utf8(value) });
  }

  async get(key: string): Promise<string | undefined> {
    const { value } = await this.root.methods.get({ key: utf8(key) });
    return value && new TextDecoder().decode(value);
  }
}
