/**
 * Turns the keys in rows, activity and presence into people with names, and lists the members of a team.
 *
 * The node knows *devices*: each has a key, and signs its own writes. An app thinks in *people*, each of whom
 * may have several devices. The team passes the node's list of devices to `update` whenever it changes. The
 * `Person` for a key stays the same object until one of its fields changes, because frameworks compare by
 * identity.
 */
import { peopleOf, type MemberInfo, type Role } from "@lattice/handle";
import { toHex } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { shortAuthor } from "@lattice/rows/client";

/** A person, and the device with which they have acted. */
export interface Person {
  /** The same for all devices of the person. It never changes. One account has another id in each team. */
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

/** One of `team.people`. */
export interface TeamPerson extends Person {
  /** False for a person who has left or was removed. A person who has only signed out is still present. */
  readonly isPresent: boolean;
}

export interface FormerMember extends Person {
  /** Set if the person has left by deleting their account. `team.readmit` then fails, unless they ask to come back. */
  readonly hasDeletedAccount?: true;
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
  /**
   * Has current and former devices, keepers, and a placeholder for each unknown key that `get` was asked for.
   */
  readonly #personByKey = new Map<string, Person>();
  /** This device. Undefined until the first `update`. */
  #own: MemberInfo | undefined;
  /** The owners of rows who are not in the list of members, as in a copy of a team. By the start of their id. */
  readonly #absentAuthors = new Map<string, Person>();
  /** Is called once for each such author, unless `nameAuthors` has named them. */
  onUnknownAuthor: (() => void) | undefined;
  #members: readonly Member[] = [];
  #former: readonly FormerMember[] = [];
  #withoutDevice: readonly Person[] = [];
  #all: readonly TeamPerson[] = [];
  #version = 0;

  /**
   * Grows when `update` replaces a `Person`, as after a rename. Row objects that were made before are then
   * outdated.
   */
  get version(): number {
    return this.#version;
  }

  /** One entry for each person who is or was in the team, the members first. */
  get all(): readonly TeamPerson[] {
    return this.#all;
  }

  /** One entry for each person in the team. */
  get members(): readonly Member[] {
    return this.#members;
  }

  /**
   * One entry for each person who has left or was removed. Its `key` is the one with which `readmit` brings
   * that person back.
   */
  get former(): readonly FormerMember[] {
    return this.#former;
  }

  /** One entry for each person who has no device in the team, but whose recovery phrase can still enter it. */
  get withoutDevice(): readonly Person[] {
    return this.#withoutDevice;
  }

  /**
   * `isMember` is false if another node has told this device that it was removed, which its own copy may not
   * show.
   */
  me(isMember = true): Me {
    const role = isMember ? this.#own?.role : undefined;
    const canWrite = role !== undefined && role !== "reader";
    const isAdmin = canWrite && role !== "writer";
    const { hasPhrase = false, devices = [] } = this.#members.find(({ isMe }) => isMe) ?? {};
    // Until this device is known, the result is a placeholder with an empty key.
    return { ...this.get(this.#own?.key ?? ""), role, canWrite, isAdmin, hasPhrase, devices };
  }

  /** An unknown key gets a placeholder: a person of its own, who is named after the key. */
  get(key: string | Uint8Array): Person {
    const hex = typeof key === "string" ? key : toHex(key);
    if (!this.#personByKey.has(hex))
      this.#personByKey.set(hex, personOf(hex, "", { id: hex, name: "", isMe: false }));
    return this.#personByKey.get(hex)!;
  }

  /**
   * Returns the author of a row. That is the signer, unless the row's id names another person: under the
   * write rule `author`, an admin may write for others. `namedIdStart` is the start of that person's id, or
   * undefined if the table has no such rule.
   */
  authorOf(signer: Uint8Array, namedIdStart: string | undefined): Person {
    const signing = this.get(signer);
    if (namedIdStart === undefined) return signing;
    // The signer comes first, so that a person who has written their own row shows with the device that they have used.
    // If nobody fits, the result is a placeholder.
    const candidates = [signing, ...this.#personByKey.values()];
    return candidates.find(({ id }) => id.startsWith(namedIdStart)) ?? this.#absentAuthor(namedIdStart);
  }

  #absentAuthor(id: string): Person {
    if (!this.#absentAuthors.has(id)) {
      this.#absentAuthors.set(id, personOf(id, "", { id, name: "", isMe: false }));
      this.onUnknownAuthor?.();
    }
    return this.#absentAuthors.get(id)!;
  }

  /** Takes the names of authors who are not members, by the start of their id. Returns whether a row may show another. */
  nameAuthors(nameById: ReadonlyMap<string, string>): boolean {
    const before = this.#version;
    for (const [id, name] of nameById) {
      const known = this.#absentAuthors.get(id);
      const person = personOf(id, "", { id, name, isMe: false });
      if (known?.name === person.name) continue;
      this.#absentAuthors.set(id, person);
      if (known !== undefined) this.#version += 1;
    }
    return this.#version !== before;
  }

  /**
   * Returns all values that a node may see as the `$author` of a person's rows: the start of their id under the write
   * rule `author`, and otherwise the start of a device's key. They are sorted, because queries are compared by their
   * JSON.
   */
  authorsOf(id: string): string[] {
    const keys = [...this.#personByKey.values()].filter((person) => person.id === id).map(({ key }) => key);
    return [...new Set([id, ...keys].map(shortAuthor))].sort();
  }

  /**
   * The reverse of `authorsOf`: returns the id of the person behind a value of `$author`, or that value if it
   * is unknown.
   */
  idOf(author: string): string {
    const isAuthor = ({ id, key }: Person): boolean => key.startsWith(author) || id.startsWith(author);
    return [...this.#personByKey.values()].find(isAuthor)?.id ?? author;
  }

  /**
   * Gives a keeper a name for `$heldBy`, which lists who has a copy of a row. A keeper is not in the list of members.
   * The team calls this before any row lists the keeper, so no row object is outdated, and `version` need not grow.
   */
  addKeeper(key: string): void {
    if (this.#personByKey.get(key)?.isKeeper) return;
    const name = `keeper ${shortForm(key)}`;
    this.#personByKey.set(
      key,
      Object.freeze({ id: key, name, isMe: false, key, device: name, isKeeper: true }),
    );
  }

  /**
   * Takes the node's list of all current and former devices. Returns whether a device is new, or has another name or
   * person. A query with a condition on `$author` may then select other rows.
   */
  update(infos: readonly MemberInfo[]): boolean {
    // This comes first, because the lists below are built from those `Person` objects.
    const hasChanged = this.#updatePersons(infos);
    this.#own = infos.find(({ isMe }) => isMe);
    this.#former = this.#formerOf(infos);
    this.#members = this.#membersOf(infos);
    this.#withoutDevice = this.#withoutDeviceOf(infos);
    this.#all = this.#allOf(infos);
    return hasChanged;
  }

  #allOf(infos: readonly MemberInfo[]): TeamPerson[] {
    const byId = new Map<string, TeamPerson>();
    for (const { id, key } of [...this.#members, ...this.#withoutDevice])
      byId.set(id, { ...this.get(key), isPresent: true });
    for (const { person, key } of infos)
      if (!byId.has(person.id)) byId.set(person.id, { ...this.get(key), isPresent: false });
    return [...byId.values()];
  }

  #updatePersons(infos: readonly MemberInfo[]): boolean {
    let hasChanged = false;
    for (const info of infos) {
      const known = this.#personByKey.get(info.key);
      const person = personOf(info.key, info.device, info.person);
      if (JSON.stringify(known) === JSON.stringify(person)) continue;
      this.#personByKey.set(info.key, person);
      hasChanged = true;
      // If a row object shows a key, `get` has left at least a placeholder for it. So a key without an entry outdates
      // no row.
      if (known !== undefined || this.#absentAuthors.has(shortAuthor(person.id))) this.#version += 1;
    }
    return hasChanged;
  }

  #formerOf(infos: readonly MemberInfo[]): FormerMember[] {
    const formerById = new Map<string, FormerMember>();
    for (const { key, person, readmitKey, hasDeletedAccount } of infos) {
      // A device has a `readmitKey` only if its whole person is out. That key need not be of a listed device. If it is
      // not, the entry takes the names from this device.
      if (readmitKey === undefined) continue;
      const former = this.#personByKey.get(readmitKey) ?? { ...this.get(key), key: readmitKey };
      formerById.set(person.id, hasDeletedAccount ? { ...former, hasDeletedAccount } : former);
    }
    return [...formerById.values()];
  }

  #withoutDeviceOf(infos: readonly MemberInfo[]): Person[] {
    const presentIds = new Set(this.#members.map(({ id }) => id));
    // A device that was removed lacks a role here even if its copy shows nothing else, so its own person is left out.
    const devices = infos.filter(
      ({ person }) => person.hasPhrase && !person.isMe && !presentIds.has(person.id),
    );
    return [...new Map(devices.map(({ key, person }) => [person.id, this.get(key)])).values()];
  }

  #membersOf(infos: readonly MemberInfo[]): Member[] {
    return peopleOf(infos).map(({ role, hasPhrase, devices }) => {
      const shownDevice = devices.find(({ isMe }) => isMe) ?? devices[0]!;
      return {
        ...this.get(shownDevice.key),
        role,
        hasPhrase,
        devices: devices.map((each) => this.#deviceOf(each)),
      };
    });
  }

  #deviceOf({ key, isMe, isRemovable }: MemberInfo): MemberDevice {
    return { key, name: this.get(key).device, isThisDevice: isMe, isRemovable };
  }
}

/** An empty name of the person or the device is replaced by the start of the id or key. */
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
