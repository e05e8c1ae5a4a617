/**
 * The first step of a join: finds a member that agrees to sync the store with this node, and gets the store's genesis.
 *
 * With an invite or a recovery phrase, a member or keeper that the token names must admit this node first. With a link
 * alone, a member must know it already. The node creates no store here, but it remembers the addresses that it hears.
 *
 * A *link* is a token that only names members, and admits nobody. The *genesis* is a store's first write, whose hash
 * identifies the store. A *root* is a team's top store, which holds the members.
 */
import { parseGenesis, verifyGenesis } from "@lattice/kernel";
import { advice, equalBytes, LatticeError, reason, type PubKey } from "@lattice/model";
import type { JoinGrant } from "@lattice/sync";
import { inviteId } from "@lattice/systemstore";
import { sourceOf } from "../../../reach/address-book.ts";
import type { Reach } from "../../../reach/reach.ts";
import type { Newcomer } from "../people/enrolment.ts";
import { requestAdmission, type AskOptions, type Contacts, type Credentials } from "./request-admission.ts";
import { inviteCredentials, phraseCredentials } from "./credentials.ts";
import { followLink, otherMembers } from "./follow-link.ts";
import type { JoinMethod, Link, Recovering } from "./join-method.ts";
import { isKeeperMissingData } from "../admitting/refusals.ts";

/** The node that wants to join. */
export interface Asker extends Pick<AskOptions, "self" | "clock" | "signal" | "sparesInvite" | "hasBackup"> {
  readonly method: JoinMethod;
  /** This node's key and names, with which it is admitted. */
  readonly newcomer: Newcomer;
  readonly reach: Reach;
}

export interface Acceptance extends Pick<JoinGrant, "genesis" | "wasMember" | "inviterAheadMs" | "fault"> {
  /** The member or keeper that has accepted this node. */
  readonly contact: PubKey;
}

type By<Kind> = Extract<JoinMethod, { kind: Kind }>;

export async function seekAcceptance(asker: Asker): Promise<Acceptance> {
  const { method } = asker;
  if (method.kind === "invite" || method.kind === "recovery-by-invite") return await byInvite(method, asker);

  // Only a link carries the genesis, and so can be checked before anybody is asked.
  assertLeadsToRoot(method.token);
  if (method.kind === "link") return await byLink(method, asker);
  return await byPhrase(method.token, method, asker);
}

function byInvite(method: By<"invite" | "recovery-by-invite">, asker: Asker): Promise<Acceptance> {
  const { token } = method;
  // A readmitted person's refused join repeats as a recovery: the phrase admits, and the invite only names members.
  const credentials =
    method.kind === "invite"
      ? inviteCredentials(token, asker.newcomer)
      : phraseCredentials(method, token.genesisHash, asker.newcomer);
  const contacts = { ...token, inviteId: inviteId(token) };
  return askContacts(contacts, method.mayEnrol ? credentials : withoutEnrolment(credentials), asker);
}

/**
 * A member asks a node that it does not know to *enrol*: to sign its own admission. A former member (`mayEnrol` is
 * false) declines, or its user would become a second person. Only a member with an old copy would ask it to. The "it"
 * in the error is that member, and the code `unavailable` lets the join go on to the next one.
 */
function withoutEnrolment(credentials: Credentials): Credentials {
  const enrol = (): Promise<never> =>
    Promise.reject(new LatticeError("unavailable", "it has not heard of this node yet"));
  return { ...credentials, enrol };
}

function assertLeadsToRoot({ genesis, genesisHash }: Link): void {
  const { parent } = parseGenesis(verifyGenesis(genesis, genesisHash));
  if (parent.length > 0)
    throw new LatticeError(
      "invite-invalid",
      reason`the link does not lead to a root store: ask any member to ${advice("make-link", "make a link")}`,
    );
}

async function byLink({ token: link, isNewToStore }: By<"link">, asker: Asker): Promise<Acceptance> {
  const { dialler, book } = asker.reach;
  const contact = await followLink(link, { ...asker, dialler, isNewToStore });

  // The link has proved to work, so its addresses are remembered for the members that have none yet. The scope normally
  // limits private and loopback addresses, so that no peer can make this node probe its own network. A link comes from
  // the user or their account, so "machine" accepts all.
  for (const { peer, addresses } of link.members)
    book.learn(peer, addresses, { reporter: asker.self, scope: "machine" });
  // `isNewToStore` says that another device of the person has only just admitted this node, so it has no earlier
  // writes.
  return { genesis: link.genesis, contact: contact.peer, wasMember: !isNewToStore };
}

async function byPhrase(link: Link, recovery: Recovering, asker: Asker): Promise<Acceptance> {
  const { genesisHash } = link;
  const credentials = phraseCredentials(recovery, genesisHash, asker.newcomer);
  // Any member can answer a recovery. The first one takes the place of an inviter: it is asked first, and its refusal
  // is final. With `hasBackup`, the refusal of a keeper that has lost data is not.
  const [{ peer: inviter, addresses }, ...others] = otherMembers(link, asker.self);
  const helpers = others.map((member) => ({ ...member, admits: true }));
  try {
    return await askContacts({ genesisHash, inviter, addresses, helpers }, credentials, asker);
  } catch (error) {
    // A keeper that the team has left knows no phrase of it any more, but the link may also name the team's present
    // keeper. So if the first member was a keeper, and has refused the phrase as unknown, only the link's other keepers
    // are tried.
    const keepers = link.members.filter(({ isKeeper }) => isKeeper === true);
    const otherKeepers = keepers.filter(({ peer }) => !equalBytes(peer, inviter));
    const wasKeeperAsked = otherKeepers.length < keepers.length;
    const isPhraseUnknown = LatticeError.from(error).code === "invite-invalid";
    if (!wasKeeperAsked || !isPhraseUnknown || otherKeepers.length === 0) throw error;

    return await byPhrase({ ...link, members: otherKeepers }, recovery, asker).catch((later: unknown) => {
      // The first refusal says more than a keeper that is unreachable, or that lacks the store.
      throw LatticeError.from(later).code === "unavailable" || isKeeperMissingData(later) ? error : later;
    });
  }
}

async function askContacts(contacts: Contacts, credentials: Credentials, asker: Asker): Promise<Acceptance> {
  const { dialler, own, book } = asker.reach;
  const { channel, grant } = await requestAdmission(contacts, {
    ...asker,
    nodeName: asker.newcomer.name,
    credentials,
    dialler,
    addresses: own.list(),
  });

  // Private addresses in the answer are accepted only if the member that sends them is in a private network itself.
  // Those of the inviter come from the user's token, so they are trusted even if they are private, as in a VPN.
  for (const { peer, addresses } of grant.peers) book.learn(peer as PubKey, addresses, sourceOf(channel));
  book.trust(contacts.inviter, contacts.addresses);
  return { ...grant, contact: channel.peer };
}
