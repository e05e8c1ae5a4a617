/**
 * What a caller asks of a new invite, and what it gets. Joining makes invites, and `People` asks it for one to add a
 * device.
 */
import type { Hash, PubKey } from "@lattice/model";
import type { Scope } from "@lattice/net";
import type { Role } from "@lattice/systemstore";

export interface NewInvite {
  readonly role: Role;
  /** 0 means the default of seven days. */
  readonly expiresInMs: number;
  /** The newcomer joins the inviter's own person. */
  readonly isForDevice?: boolean;
  /** How many people it admits. Default: one. */
  readonly uses?: number | undefined;
}

export interface MadeInvite {
  /** The text that the newcomer needs. It has the secret, so it cannot be made again. */
  readonly token: string;
  /** The id of the invite in the log. */
  readonly secretHash: Hash;
  readonly expiresMs: number;
  /** The token has private addresses, but no public one. */
  readonly isLocal: boolean;
  /** The token has an address that a page can dial. */
  readonly isForPages: boolean;
  /** The widest scope of the addresses in the token. Undefined if it has none. */
  readonly scope?: Scope | undefined;
  /**
   * The other members that fit in the token. One with `canAdmit` admits the newcomer once it has the invite. The rest
   * only relay.
   */
  readonly helpers: readonly { peer: PubKey; addresses: readonly string[]; canAdmit: boolean }[];
}
