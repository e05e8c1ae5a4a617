/** Gets a member's consent to sync with this node: by an invite, by a link with a recovery phrase, or by a link alone. */
import { parseGenesis, verifyGenesis } from "@lattice/kernel";
import {
  advice,
  equalBytes,
  LatticeError,
  reason,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { JoinGrant } from "@lattice/sync";
import { inviteId, type InviteToken, type StoreLink } from "@lattice/systemstore";
import { sourceOf } from "../../../reach/address-book.ts";
import type { Reach } from "../../../reach/reach.ts";
import type { Newcomer } from "../people/enrolment.ts";
import { askAdmins, type AskOptions, type Contacts } from "./ask-admins.ts";
import { ofInvite, ofPhrase } from "./credentials.ts";
import { followLink, otherMembers } from "./follow-link.ts";

export interface Asker extends Pick<AskOptions, "self" | "clock" | "signal" | "sparesInvite"> {
  readonly token: InviteToken | (StoreLink & { genesisHash: Hash });
  readonly phrase?: string | undefined;
  /** The changes of members that a recovery must find, because its link knows them. */
  readonly heads: readonly IntentionId[];
  readonly isNew?: boolean | undefined;
  readonly newcomer: Newcomer;
  readonly reach: Reach;
}

export interface Consent extends Pick<JoinGrant, "genesis" | "wasMember" | "inviterAheadMs" | "fault"> {
  readonly contact: PubKey;
}

export async function askConsent(join: Asker): Promise<Consent> {
  const { token, phrase, newcomer } = join;
  if ("secret" in token) {
    const credentials = phrase === undefined ? ofInvite(token, newcomer) : ofPhrase(phrase, token, newcomer);
    return await askMembers(
      { ...token, inviteId: inviteId(token) },
      join.isNew === false ? withoutEnrolment(credentials) : credentials,
      join,
    );
  }
  if (parseGenesis(verifyGenesis(token.genesis, token.genesisHash)).parent.length > 0)
    throw new LatticeError(
      "invite-invalid",
      reason`the link does not lead to a root store: ask any member to ${advice("make-link", "make a link")}`,
    );
  return await (phrase === undefined ? byLink(token, join) : byPhrase(token, phrase, join));
}

/** A member with an old copy may never have heard of this node, and would make it a second person. */
function withoutEnrolment(credentials: AskOptions["credentials"]): AskOptions["credentials"] {
  const enrol = (): Promise<never> =>
    Promise.reject(new LatticeError("unavailable", "it has not heard of this node yet"));
  return (...given) => ({ ...credentials(...given), enrol });
}

async function byLink(link: StoreLink & { genesisHash: Hash }, join: Asker): Promise<Consent> {
  const { dialler, book } = join.reach;
  const contact = await followLink(link, { ...join, dialler });
  for (const { peer, addresses } of link.members)
    book.learn(peer, addresses, { reporter: join.self, scope: "machine" });
  return { genesis: link.genesis, contact: contact.peer, wasMember: join.isNew !== true };
}

async function byPhrase(link: StoreLink, phrase: string, join: Asker): Promise<Consent> {
  const { genesisHash } = join.token;
  const credentials = ofPhrase(phrase, { genesisHash, heads: join.heads }, join.newcomer);
  const [{ peer: inviter, addresses }, ...others] = otherMembers(link, join.self);
  const helpers = others.map((member) => ({ ...member, admits: true }));
  try {
    return await askMembers({ genesisHash, inviter, addresses, helpers }, credentials, join);
  } catch (error) {
    // A keeper that the team has left knows no phrase of it any more, but the link may also name the present one.
    const keepers = link.members.filter(({ isKeeper }) => isKeeper === true);
    const members = keepers.filter(({ peer }) => !equalBytes(peer, inviter));
    const mayHaveMoved = members.length > 0 && members.length < keepers.length;
    if (!mayHaveMoved || LatticeError.from(error).code !== "invite-invalid") throw error;
    return await byPhrase({ ...link, members }, phrase, join).catch((later: unknown) => {
      // The first refusal says more than a keeper that is unreachable.
      throw LatticeError.from(later).code === "unavailable" ? error : later;
    });
  }
}

async function askMembers(
  token: Contacts,
  credentials: AskOptions["credentials"],
  join: Asker,
): Promise<Consent> {
  const { dialler, own, book } = join.reach;
  const { channel, grant } = await askAdmins(token, {
    ...join,
    nodeName: join.newcomer.name,
    credentials,
    dialler,
    addresses: own.list(),
  });
  for (const { peer, addresses } of grant.peers) book.learn(peer as PubKey, addresses, sourceOf(channel));
  book.trust(token.inviter, token.addresses);
  const isCreator = equalBytes(verifyGenesis(grant.genesis, token.genesisHash).author, join.self);
  return { ...grant, contact: channel.peer, wasMember: grant.wasMember ?? isCreator };
}
