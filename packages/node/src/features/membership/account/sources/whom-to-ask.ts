/**
 * Finds the keepers and devices from which a device can get its account and its teams. Driver of order-sources.ts.
 *
 * A join asks the peers that a link names. A recovery has no link to the account, and the account's links to its teams
 * may be old. So the callers build a link from these *sources*.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, equalBytes, LatticeError, reason, reasonOf } from "@lattice/model";
import { decodeInviteToken, decodeStoreLink, type StoreLink } from "@lattice/systemstore";
import { findKeeper } from "../../../secrecy/keepers/ask-keeper.ts";
import type { NamedKeeper } from "../../../../stores/keeper-list.ts";
import { isAccountLink, inviteOfAccountLink } from "../../joining/account-link.ts";
import type { OwnAccount } from "../own-account.ts";
import { sourcesForMove, sourcesForTeam, type Holders, type Source, type Sources } from "./order-sources.ts";

const ITS_STATUS = advice("show-its-node", "its status");

/**
 * The peers in a link to a team, and then the keepers and devices of the account. The link's addresses may be old, so
 * each peer also gets those at which this node has reached it (`proven`), and those that it would dial (`known`).
 */
export function sourcesOfTeam(own: OwnAccount, { members }: StoreLink): Sources {
  const { book } = own.ports.reach;
  const linked = members.map((member) => ({
    ...member,
    proven: book.contact(member.peer).proven,
    known: book.candidates(member.peer),
  }));
  return sourcesForTeam(linked, own.root ? holdersOf(own, own.root) : { keepers: [], devices: [] });
}

/** The peers that may have the account into which this device is moving with its teams. */
export function sourcesOfMove(own: OwnAccount): Sources {
  const former = own.formerEntry?.store;
  const teams = own.otherRoots().map((root) => holdersOf(own, root));
  return sourcesForMove(teams, former?.isOpen === true ? holdersOf(own, former) : undefined);
}

/** The keepers of a team or an account, and the other devices that this node's person has in it. */
export function holdersOf(own: OwnAccount, root: Store): Holders {
  const { reach, lastSeen, self } = own.ports;
  // `own.devices` is right even if a thief has put this node's key into another person of the account.
  const devices = (root === own.root ? own.devices : root.system.devicesOf(self))
    .filter((peer) => !equalBytes(peer, self))
    .map((peer) => ({ peer, addresses: reach.book.candidates(peer), heardMs: lastSeen.heardMs(peer) }));
  return { keepers: own.encryption.keepers.listOf(root).present.map(sourceOf), devices };
}

/** `address` is what the user has typed: the address or token of a keeper, or the address or link of another device. */
export async function sourcesAt(own: OwnAccount, address: string, signal?: AbortSignal): Promise<Sources> {
  // Only the addresses in a link matter here, so a link for a new device works even if it is used or has expired.
  if (isAccountLink(address)) {
    const { inviter, addresses, helpers = [] } = decodeInviteToken(inviteOfAccountLink(address));
    // `inviter` has made the link, and `helpers` are further peers that it names.
    return [{ peer: inviter, addresses }, ...helpers];
  }
  const link = decodeStoreLink(address);
  if (link !== undefined) return link.members;
  // A device answers at its address like a keeper, and does not say which of the two it is. So both count as keepers.
  return [sourceOf(await findKeeper({ address, signal }, own.ports).catch(hintAtPort))];
}

export function needsAddress(): LatticeError {
  const text = reason`give the address of a keeper that one of your teams is on, or of another device of yours, as ${ITS_STATUS} shows it; with neither, ${advice("restore-account", "restore a backup")}`;
  return new LatticeError("invalid-argument", coded("keeper-needed", {}, text));
}

function sourceOf({ identity, addresses }: NamedKeeper): Source {
  return { peer: identity, addresses, isKeeper: true };
}

/** An address without a port gets the default port of keepers, which does not fit a device. */
function hintAtPort(cause: unknown): never {
  if (codeIn(reasonOf(cause))?.code !== "keeper-unreachable") throw cause;
  const text = reason`${reasonOf(cause)}; for a device of yours, give an address with its port, as ${ITS_STATUS} shows it`;
  throw new LatticeError("unavailable", text, { cause });
}
