/** Gives keys their people and names. The object for a key stays the same until one of its fields changes. */
import { peopleOf, type MemberInfo, type Role } from "@lattice/handle";
import { toHex } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { shortAuthor } from "@lattice/rows/client";

/** A person, and the device with which they have acted. */
export interface Person {
  /** The same for all devices of the person. It never changes. */
  readonly id: string;
  /** Chosen by the person, and not unique. The start of `id` if there is none. */
  readonly name: string;
  /** Also true for the other devices of this device's person. */
  readonly isMe: boolean;
  /** The public key that signs the device's writes, in hex. */
  readonly key: string;
  /** The name of the device. The start of `key` if there is none. */
  readonly device: string;
  /** Set in `$heldBy` for a keeper, which has a copy but is not a person. */
  readonly isKeeper?: true;
}

/** `key` and `device` are those of this device if it belongs to the person, and otherwise of the first in `devices`. */
export interface Member extends Person {
  readonly role: Role;
  /** Whether the person can return to this team with a recovery phrase. */
  readonly hasPhrase: boolean;
  /** Oldest first. */
  readonly devices: readonly MemberDevice[];
}

export interface MemberDevice {
  readonly key: string;
  readonly name: string;
  readonly isThisDevice: boolean;
  /** Whether `removeDevice` can remove it without a phrase. */
  readonly isRemovable: boolean;
}

export interface Me extends Person, Pick<Member, "hasPhrase" | "devices"> {
  /** Undefined after this device has left or was removed. */
  readonly role: Role | undefined;
  readonly canWrite: boolean;
  /** Whether this device may invite, change roles and remove. */
  readonly isAdmin: boolean;
}

export class People {
  readonly #byKey = new Map<string, Person>();
  #own: MemberInfo | undefined;
  #members: readonly Member[] = [];
  #former: readonly Person[] = [];
  #version = 0;

  /** Grows when a name changes. */
  get version(): number {
    return this.#version;
  }

  /** One for each person. */
  get members(): readonly Member[] {
    return this.#members;
  }

  /** One for each person who is out, with the key that brings all of that person back. */
  get former(): readonly Person[] {
    return this.#former;
  }

  /** `isMember` is false if a node has told this device that it is out, which its own copy may not show. */
  me(isMember = true): Me {
    const role = isMember ? this.#own?.role : undefined;
    const canWrite = role !== undefined && role !== "reader";
    const { hasPhrase = false, devices = [] } = this.#members.find(({ isMe }) => isMe) ?? {};
    const isAdmin = canWrite && role !== "writer";
    return { ...this.get(this.#own?.key ?? ""), role, canWrite, isAdmin, hasPhrase, devices };
  }

  get(key: string | Uint8Array): Person {
    const hex = typeof key === "string" ? key : toHex(key);
    if (!this.#byKey.has(hex)) this.#byKey.set(hex, personOf(hex, "", { id: hex, name: "", isMe: false }));
    return this.#byKey.get(hex)!;
  }

  /** The signer, unless it has written for the person whose id starts with `named`, as an admin can. */
  authorOf(signer: Uint8Array, named: string | undefined): Person {
    const candidates = [this.get(signer), ...(named === undefined ? [] : this.#byKey.values())];
    return candidates.find(({ id }) => id.startsWith(named ?? "")) ?? this.get(named!);
  }

  /** All that a node may see as the `$author` of a person's rows. */
  authorsOf(id: string): string[] {
    const keys = [...this.#byKey.values()].flatMap((each) => (each.id === id ? each.key : []));
    return [...new Set([id, ...keys].map(shortAuthor))].sort();
  }

  /** The reverse of `authorsOf`. */
  idOf(author: string): string {
    return (
      [...this.#byKey.values()].find(({ id, key }) => key.startsWith(author) || id.startsWith(author))?.id ??
      author
    );
  }

  addKeeper(key: string): void {
    if (this.#byKey.get(key)?.isKeeper) return;
    const name = `keeper ${shortForm(key)}`;
    this.#byKey.set(key, Object.freeze({ id: key, name, isMe: false, key, device: name, isKeeper: true }));
  }

  /** Returns whether a device is new, or has another name or person. */
  update(infos: readonly MemberInfo[]): boolean {
    let hasChanged = false;
    for (const info of infos) {
      const known = this.#byKey.get(info.key);
      const person = personOf(info.key, info.device, info.person);
      if (JSON.stringify(known) === JSON.stringify(person)) continue;
      this.#byKey.set(info.key, person);
      hasChanged = true;
      if (known !== undefined) this.#version += 1;
    }
    this.#own = infos.find(({ isMe }) => isMe);
    const former = new Map<string, Person>();
    for (const { key, person, readmitKey } of infos)
      if (readmitKey !== undefined)
        former.set(person.id, this.#byKey.get(readmitKey) ?? { ...this.get(key), key: readmitKey });
    this.#former = [...former.values()];
    this.#members = peopleOf(infos).map(({ role, hasPhrase, devices }) => ({
      ...this.get((devices.find(({ isMe }) => isMe) ?? devices[0]!).key),
      role,
      hasPhrase,
      devices: devices.map((device) => this.#deviceOf(device)),
    }));
    return hasChanged;
  }

  #deviceOf({ key, isMe, isRemovable }: MemberInfo): MemberDevice {
    return { key, name: this.get(key).device, isThisDevice: isMe, isRemovable };
  }
}

function personOf(
  key: string,
  device: string,
  { id, name, isMe }: Pick<Person, "id" | "name" | "isMe">,
): Person {
  return Object.freeze({
    id,
    name: name || shortForm(id),
    isMe,
    key,
    device: device || shortForm(key),
  });
}
