/**
 * Finds the keepers and devices from which a device can get its account and its teams.
 *
 * A join asks the peers that a link names. A recovery has no link to the account, and the account's links to its teams
 * may be old. So the callers build a link from these *sources*.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  coded,
  codeIn,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  type PubKey,
} from "@lattice/model";
import { decodeInviteToken, decodeStoreLink, type StoreLink } from "@lattice/systemstore";
import { findKeeper } from "../../../secrecy/keepers/ask-keeper.ts";
import type { NamedKeeper } from "../../../../stores/keeper-list.ts";
import { isAccountLink, ticketOfLink } from "../../joining/account-link.ts";
import type { OwnAccount } from "../own-account.ts";
import { otherDevices } from "./holders.ts";

/** Peers with their addresses, in the order of preference. */
export type Sources = StoreLink["members"];

interface Choice {
  /** What the user has typed: the address or token of a keeper, or the address or link of another device. */
  readonly keeper?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

const ITS_STATUS = advice("show-its-node", "its status");

/**
 * Returns the members in a team's link, and then the account's keepers and other devices. The link names only the
 * members at the time when the account listed the team, and those may all be gone.
 */
export function sourcesOfTeam(own: OwnAccount, { members }: StoreLink): Sources {
  const { book } = own.ports.reach;
  // This node may know a member, such as a keeper of its account, at an address that the link lacks. Addresses that
  // have worked come first, then those of the link, and then all other known ones.
  const listed = members.map((each) => ({
    ...each,
    addresses: [
      ...new Set([...book.contact(each.peer).proven, ...each.addresses, ...book.candidates(each.peer)]),
    ],
  }));
  const isListed = (key: Uint8Array): boolean => members.some(({ peer }) => equalBytes(peer, key));
  const keepers = own.root ? own.encryption.keepers.listOf(own.root).present.map(sourceOf) : [];
  return [...listed, ...[...keepers, ...knownDevices(own)].filter(({ peer }) => !isListed(peer))];
}

/**
 * Returns the peer that the user has named, or else those that this node's `copy` of the account knows. Throws
 * `invalid-argument` if there is neither.
 */
export async function sourcesOfAccount(
  own: OwnAccount,
  copy: Store | undefined,
  { keeper: text, signal }: Choice,
): Promise<Sources> {
  if (text !== undefined) {
    const inLink = sourcesInLink(text);
    if (inLink !== undefined) return inLink;
    // A device is looked up by its address in the same way as a keeper. The answer does not say which of the two it is,
    // so both are marked as a keeper.
    const found = await findKeeper({ address: text, signal }, own.ports).catch(hintAtPort);
    return [sourceOf(found)];
  }

  if (copy !== undefined) {
    const keepers = own.encryption.keepers.listOf(copy).present.map(sourceOf);
    // `knownDevices` reads this node's account. An imported copy may not be that yet, and then only its keepers are
    // asked.
    return copy === own.root ? [...keepers, ...knownDevices(own)] : keepers;
  }

  const said = reason`give the address of a keeper that one of your teams is on, or of another device of yours, as ${ITS_STATUS} shows it; with neither, ${advice("restore-account", "restore a backup")}`;
  throw new LatticeError("invalid-argument", coded("keeper-needed", {}, said));
}

/**
 * The peers that may have the account of a newer phrase: the keepers of this node's teams, and its person's other
 * devices in the teams without one. A node without a team asks those of the account that it is moving out of.
 */
export function sourcesOfNewerAccount(own: OwnAccount): Sources {
  const all = own.otherRoots().flatMap((root) => {
    const keepers = own.encryption.keepers.listOf(root).present.map(sourceOf);
    return keepers.length > 0 ? keepers : knownDevices(own, otherDevicesIn(root));
  });
  const former = own.formerEntry?.store;
  if (all.length === 0 && former !== undefined) {
    const keepers = own.encryption.keepers.listOf(former).present.map(sourceOf);
    return [...keepers, ...knownDevices(own, otherDevicesIn(former))];
  }
  return [...new Map(all.map((source) => [bytesKey(source.peer), source])).values()];
}

function otherDevicesIn({ system, author }: Store): PubKey[] {
  return system.devicesOf(author).filter((key) => !equalBytes(key, author));
}

/**
 * The devices that have a known address, by default the account's other ones. Those that were heard last come first,
 * because they are the most likely to still exist.
 */
function knownDevices(own: OwnAccount, devices: PubKey[] = otherDevices(own)): Sources {
  const { reach, lastSeen } = own.ports;
  return devices
    .toSorted((a, b) => lastSeen.heardMs(b) - lastSeen.heardMs(a))
    .map((peer) => ({ peer, addresses: reach.book.candidates(peer) }))
    .filter(({ addresses }) => addresses.length > 0);
}

/**
 * Reads the peers from a link to a store, or from the link with which a device adds another to its account. Undefined
 * for any other text. Only the addresses matter here, so the second kind may be used or expired.
 */
function sourcesInLink(text: string): Sources | undefined {
  if (!isAccountLink(text)) return decodeStoreLink(text)?.members;
  const { inviter, addresses, helpers = [] } = decodeInviteToken(ticketOfLink(text));
  return [{ peer: inviter, addresses }, ...helpers];
}

function sourceOf({ identity, addresses }: NamedKeeper): Sources[number] {
  return { peer: identity, addresses, isKeeper: true };
}

/** An address without a port gets the default port of keepers, which does not fit a device. */
function hintAtPort(cause: unknown): never {
  if (codeIn(reasonOf(cause))?.code !== "keeper-unreachable") throw cause;
  const text = reason`${reasonOf(cause)}; for a device of yours, give an address with its port, as ${ITS_STATUS} shows it`;
  throw new LatticeError("unavailable", text, { cause });
}
