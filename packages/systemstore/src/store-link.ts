/**
 * The text `latticelink1…`, with which a member that has lost its copy finds its root store again (weaver.md §7). It has
 * the genesis and the addresses of members. Unlike an invite, it grants nothing.
 */
import {
  advice,
  decodeIntention,
  ID_BYTES,
  isGenesis,
  isIdentityKey,
  LatticeError,
  reason,
  verifyIntention,
  type Hash,
  type PubKey,
} from "@lattice/model";
import { sync } from "@lattice/proto";
import { LINK_HEADS_MAX, TOKEN_ADDRESSES_MAX, TOKEN_CHARS_MAX, TOKEN_HELPERS_MAX } from "./limits.ts";
import { tokenBody, tokenMessage, tokenText } from "./token-text.ts";

const HEAD = "latticelink1";
const MEMBERS_MAX = 1 + TOKEN_HELPERS_MAX;

/** The content of a link. */
export interface StoreLink {
  readonly genesis: { readonly body: Uint8Array; readonly signature: Uint8Array };
  /** The member that made the link, then others, best first. */
  readonly members: readonly {
    readonly peer: PubKey;
    readonly addresses: readonly string[];
    readonly isKeeper?: boolean;
  }[];
  /** Ids of the latest changes of the members. Links of older releases have none. */
  readonly heads?: readonly Uint8Array[];
}

/** Includes as many members and addresses as fit. */
export function encodeStoreLink({ genesis, members: all, heads = [] }: StoreLink): string {
  const members = all
    .slice(0, MEMBERS_MAX)
    .map((member) => ({ ...member, addresses: member.addresses.slice(0, TOKEN_ADDRESSES_MAX) }));
  const message = {
    genesisBody: genesis.body,
    genesisSignature: genesis.signature,
    members,
    heads: heads.slice(0, LINK_HEADS_MAX),
  };
  for (;;) {
    const text = tokenText(HEAD, sync.StoreLink.toBinary(message));
    if (text.length <= TOKEN_CHARS_MAX || members.length === 0) return text;
    if (members.at(-1)!.addresses.pop() === undefined) members.pop();
  }
}

/** Returns undefined if the text does not start like a link. Throws `invite-invalid` if it is damaged or forged. */
export function decodeStoreLink(text: string): (StoreLink & { genesisHash: Hash }) | undefined {
  const rest = tokenBody(HEAD, text);
  if (rest === undefined) return undefined;
  const damaged = new LatticeError(
    "invite-invalid",
    reason`the link is incomplete or damaged: copy all of it, or ask any member to ${advice("make-link", "make a link")}`,
  );
  const link = tokenMessage(sync.StoreLink, rest);
  if (link === undefined || link.members.length > MEMBERS_MAX) throw damaged;
  const { genesisBody: body, genesisSignature: signature, heads } = link;
  if (heads.length > LINK_HEADS_MAX || heads.some(({ length }) => length !== ID_BYTES)) throw damaged;
  const genesis = decodeIntention(body);
  if (typeof genesis === "string" || !isGenesis(genesis) || !isIdentityKey(genesis.author)) throw damaged;
  if (!verifyIntention(genesis.author, genesis.hash, signature)) throw damaged;
  const members = link.members.map(({ peer, addresses, isKeeper }) => {
    if (!isIdentityKey(peer) || addresses.length > TOKEN_ADDRESSES_MAX) throw damaged;
    return { peer, addresses, ...(isKeeper && { isKeeper }) };
  });
  return {
    genesis: { body, signature },
    genesisHash: genesis.hash,
    members,
    ...(heads.length > 0 && { heads }),
  };
}
