/**
 * What a caller asks of a new invite, and what it gets. The *newcomer* is the node that joins with it. The feature
 * `admitting` makes invites, and `People` asks it for one to add a device. The types are here because `people` is
 * the lower feature, and cannot import from `admitting`.
 */
import type { Hash, PubKey } from "@lattice/model";
import type { Scope } from "@lattice/net";
import type { Role } from "@lattice/systemstore";

export interface NewInvite {
  /** The role that the newcomer gets. */
  readonly role: Role;
  /** 0 means the default of seven days. */
  readonly expiresInMs: number;
  /** The newcomer becomes another device of the inviter's own user, and not a new person. */
  readonly isForDevice?: boolean;
  /** How many people it admits. Default: one. */
  readonly uses?: number | undefined;
}

export interface MadeInvite {
  /** The text that the newcomer needs. It has the secret, so it cannot be made again. */
  readonly token: string;
  /** The id of the invite in the log, which is a hash that follows from the secret. */
  readonly secretHash: Hash;
  /** The time at which it expires. */
  readonly expiresMs: number;
  /** The token has private addresses, but no public one. */
  readonly isLocal: boolean;
  /** The token has an address that a web page can dial. */
  readonly isForPages: boolean;
  /** How far the token's best address reaches, such as this machine or the internet. Undefined if it has none. */
  readonly scope?: Scope | undefined;
  /** The other members that the token names. Each can let the newcomer in, as soon as the invite has synced to it. */
  readonly helpers: readonly { peer: PubKey; addresses: readonly string[] }[];
}
