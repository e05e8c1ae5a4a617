/** Gives keys their names. A person stays the same object until the name changes. */
import type { MemberInfo, Role } from "@lattice/handle";
import { toHex } from "@lattice/model";

export interface Person {
  /** The public key that signs this member's writes, in hex. */
  readonly key: string;
  /** Chosen by the member, and not unique. The start of the key if there is none. */
  readonly name: string;
  readonly isMe: boolean;
}

export interface Member extends Person {
  readonly role: Role;
}

export interface Me extends Person {
  /** Undefined after this device has left or was removed. */
  readonly role: Role | undefined;
  readonly canWrite: boolean;
  /** Whether this device may invite, change roles and remove. */
  readonly isAdmin: boolean;
}

const SHORT_KEY_LENGTH = 8;

export class People {
  readonly #byKey = new Map<string, Person>();
  #infos: readonly MemberInfo[] = [];
  #version = 0;

  /** Grows when a name changes. */
  get version(): number {
    return this.#version;
  }

  get members(): Member[] {
    return this.#infos.flatMap(({ key, role }) => (role === undefined ? [] : { ...this.get(key), role }));
  }

  /** `isMember` is false if a node has told this device that it is out, which its own copy may not show. */
  me(isMember = true): Me {
    const info = this.#infos.find(({ isMe }) => isMe);
    const role = isMember ? info?.role : undefined;
    const canWrite = role !== undefined && role !== "reader";
    return { ...this.get(info?.key ?? ""), role, canWrite, isAdmin: canWrite && role !== "writer" };
  }

  get(key: string | Uint8Array): Person {
    const hex = typeof key === "string" ? key : toHex(key);
    if (!this.#byKey.has(hex)) this.#byKey.set(hex, personOf({ key: hex, name: "", isMe: false }));
    return this.#byKey.get(hex)!;
  }

  update(infos: readonly MemberInfo[]): void {
    this.#infos = infos;
    for (const info of infos) {
      const [known, person] = [this.#byKey.get(info.key), personOf(info)];
      if (known?.name === person.name && known.isMe === person.isMe) continue;
      this.#byKey.set(info.key, person);
      if (known !== undefined) this.#version += 1;
    }
  }
}

function personOf({ key, name, isMe }: Person): Person {
  return Object.freeze({ key, name: name || key.slice(0, SHORT_KEY_LENGTH), isMe });
}
