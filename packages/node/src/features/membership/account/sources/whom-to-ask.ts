/** Finds the keepers and devices from which a device can get its account and its teams. */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, equalBytes, LatticeError, reason, reasonOf } from "@lattice/model";
import { decodeInviteToken, decodeStoreLink, type StoreLink } from "@lattice/systemstore";
import { findKeeper } from "../../../secrecy/keepers/ask-keeper.ts";
import type { NamedKeeper } from "../../../../stores/keeper-list.ts";
import { isAccountLink, ticketOfLink } from "../../joining/account-link.ts";
import type { OwnAccount } from "../own-account.ts";
import { otherDevices } from "./holders.ts";

type Sources = StoreLink["members"];

interface Choice {
  /** See `RecoveryRequest`. */
  readonly keeper?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

const ITS_STATUS = advice("show-its-node", "its status");

/** A link names only the members at the time of its listing, which may all be gone. So the account's keepers and other devices follow them. */
export function sourcesOfTeam(own: OwnAccount, { members }: StoreLink): Sources {
  const { book } = own.ports.reach;
  // The account may have reached a member at an address that the link lacks.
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

/** Throws `invalid-argument` if the user has named nobody, and this node has no copy of the account. */
export async function sourcesOfAccount(
  own: OwnAccount,
  copy: Store | undefined,
  { keeper: text, signal }: Choice,
): Promise<Sources> {
  if (text !== undefined)
    return (
      sourcesInLink(text) ?? [
        sourceOf(await findKeeper({ address: text, signal }, own.ports).catch(hintAtPort)),
      ]
    );
  if (copy !== undefined)
    return [
      ...own.encryption.keepers.listOf(copy).present.map(sourceOf),
      ...(copy === own.root ? knownDevices(own) : []),
    ];
  const said = reason`give the address of a keeper that one of your teams is on, or of another device of yours, as ${ITS_STATUS} shows it; with neither, ${advice("restore-account", "restore a backup")}`;
  throw new LatticeError("invalid-argument", coded("keeper-needed", {}, said));
}

/** Those that were heard last come first. */
function knownDevices(own: OwnAccount): Sources {
  const { reach, lastSeen } = own.ports;
  return otherDevices(own)
    .sort((a, b) => lastSeen.heardMs(b) - lastSeen.heardMs(a))
    .map((peer) => ({ peer, addresses: reach.book.candidates(peer) }))
    .filter(({ addresses }) => addresses.length > 0);
}

/** A link only says where its maker is, so it may be used or expired. */
function sourcesInLink(text: string): Sources | undefined {
  if (!isAccountLink(text)) return decodeStoreLink(text)?.members;
  const { inviter, addresses, helpers = [] } = decodeInviteToken(ticketOfLink(text));
  return [{ peer: inviter, addresses }, ...helpers];
}

function sourceOf({ identity, addresses }: NamedKeeper): Sources[number] {
  return { peer: identity, addresses, isKeeper: true };
}

function hintAtPort(cause: unknown): never {
  if (codeIn(reasonOf(cause))?.code !== "keeper-unreachable") throw cause;
  const text = reason`${reasonOf(cause)}; for a device of yours, give an address with its port, as ${ITS_STATUS} shows it`;
  throw new LatticeError("unavailable", text, { cause });
}
