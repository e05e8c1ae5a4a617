/** A team with a keeper, whose people have accounts. Like pages, their devices reach each other only through the keeper. */
import { cipherOf } from "@lattice/kernel/internal";
import type { RootCipher } from "@lattice/keyring";
import type { RootCircles } from "@lattice/keyring/circles";
import { utf8, type PubKey } from "@lattice/model";
import type { CircleAddress } from "@lattice/store/internal/circles";
import { onTestFinished } from "vitest";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../../test/harness/nodes/steps.ts";

export const store = "club";
export const BOARD = { name: "board" };
/** Longer than any delay before a device passes keys on. */
const SETTLE_MS = 20_000;

const PLACE = { table: "notes", id: "1", field: "text" };

export interface Value {
  readonly address: CircleAddress;
  readonly author: PubKey;
  readonly sealed: Uint8Array;
}

export class Club {
  readonly mesh = new Mesh();
  readonly keeper = this.mesh.keeper();
  readonly phrases = new Map<Device, string>();
  readonly #devices: Device[] = [];

  get ann(): Device {
    return this.mesh.device("ann");
  }

  /** Ann owns it. */
  static async create(): Promise<Club> {
    const club = new Club();
    onTestFinished(() => club.mesh[Symbol.asyncDispose]());
    club.keeper.start();
    const ann = await club.start("ann");
    await ann.client.node.createTeam({ name: store, keeper: club.keeper.token() });
    await club.confirmPhrase(ann);
    return club;
  }

  async start(name: string): Promise<Device> {
    await (await this.mesh.node(name)).setName(name);
    const device = this.mesh.device(name);
    this.mesh.cut(device, ...this.#devices);
    this.#devices.push(device);
    return device;
  }

  async admit(name: string, { role = "writer", hasAccount = true } = {}): Promise<Device> {
    const device = await this.start(name);
    const { token } = await this.ann.client.store.invite({ store, role });
    await allOf(hasAccount ? device.client.node.joinTeam({ token }) : device.client.node.join({ token }));
    if (hasAccount) await this.confirmPhrase(device);
    await this.settle();
    return device;
  }

  async confirmPhrase(device: Device): Promise<string> {
    const { phrase } = await device.client.node.showPhrase({});
    await device.client.node.confirmPhrase({ phrase });
    this.phrases.set(device, phrase);
    return phrase;
  }

  /** Adds a device to the account of another. */
  async link(from: Device, name: string): Promise<Device> {
    const device = await this.start(name);
    await device.client.node.joinAccount({ link: (await from.client.node.linkDevice({})).token });
    await this.settle();
    return device;
  }

  /** Stops all devices, and brings an account back on a new one. */
  async recoverAlone(phrase: string): Promise<Device> {
    await this.stopAll();
    const device = await this.start(`spare-${this.#devices.length}`);
    await device.client.node.recoverAccount({ phrase, keeper: this.keeper.address() });
    return device;
  }

  async stopAll(): Promise<void> {
    for (const device of this.#devices) await device.stop();
  }

  settle(): Promise<void> {
    return this.mesh.pass(SETTLE_MS);
  }

  /** Seals a value, and lets its key reach all devices that are online. */
  async say(device: Device, address: CircleAddress): Promise<Value> {
    const value = await seal(device, address);
    await this.settle();
    return value;
  }

  async choose(admin: Device, change: `${"+" | "-"}${string}`): Promise<string[]> {
    const request = { store, ...BOARD, person: change.slice(1), isIn: change[0] === "+" };
    const { warnings } = await admin.client.store.setCirclePerson(request);
    await this.settle();
    return warnings;
  }
}

export function personOf({ node, self }: Device): PubKey {
  return node.open(store).system.personOf(self);
}

export function listOf(...devices: Device[]): CircleAddress {
  return { people: devices.map(personOf) };
}

export function cipherOn({ node }: Device): RootCipher {
  return cipherOf(node.open(store)) as RootCipher;
}

export async function circlesOn(device: Device): Promise<RootCircles> {
  return await cipherOn(device).circles();
}

export async function seal(device: Device, address: CircleAddress): Promise<Value> {
  const circle = (await circlesOn(device)).get(address);
  for (let waiting = circle.whenReady(); waiting !== undefined; waiting = circle.whenReady()) await waiting;
  return { address, author: device.self, sealed: circle.seal(utf8("secret"), PLACE) };
}

export async function opens(device: Device, { address, author, sealed }: Value): Promise<boolean> {
  return (await circlesOn(device)).get(address).open(sealed, PLACE, author) !== undefined;
}

export function opCountOn({ node }: Device): number {
  return [...node.open(store).system.opIds()].length;
}
