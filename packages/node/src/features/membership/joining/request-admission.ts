/**
 * Sends this node's request to join to its *contacts*, the members and keepers that its token names, until one admits
 * it. If none does, it chooses the most helpful error for the user.
 *
 * It dials the inviter first, the other admins and keepers a little later, and last the other members, if the invite
 * lets them admit. The dials overlap, but only one member is asked at a time, so that only one admits. A node that
 * shows a recovery phrase or a passkey has no invite, but a *link*, which only names members. The first of them then
 * takes the place of the inviter.
 *
 * The keys of the contacts all come from the same `Contacts` object, so they are compared by identity.
 */
import {
  advice,
  coded,
  codeIn,
  equalBytes,
  joinReasons,
  LatticeError,
  reason,
  reasonOf,
  type Clock,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { attemptsText, UnreachableError, type Channel } from "@lattice/net";
import { requestJoin, JOIN_PROTOCOL, type JoinGrant, type JoinRequestOptions } from "@lattice/sync";
import type { InviteToken } from "@lattice/systemstore";
import type { Dialler, Named } from "../../../reach/dialler.ts";
import { INVITER_HEAD_START_MS } from "../../../reach/limits.ts";
import { explainRefusal, isKeeperMissingData, isFormerMemberRefusal } from "../admitting/refusals.ts";

export interface AskOptions {
  readonly self: PubKey;
  readonly dialler: Dialler;
  readonly clock: Clock;
  readonly nodeName: string;
  /** If this node is a member already, the invite stays unused. */
  readonly sparesInvite?: boolean | undefined;
  /**
   * This node has imported a backup of the store, in which it can admit itself with its phrase. It would do so after
   * the refusal of a keeper that has lost the store or a part of it. So that refusal is not final: the other contacts
   * are asked too, because they may know that the person was removed.
   */
  readonly hasBackup?: boolean | undefined;
  /** The addresses of this node. */
  readonly addresses: readonly string[];
  readonly signal: AbortSignal | undefined;
  readonly credentials: Credentials;
}

/**
 * What this node shows of its invite, phrase or passkey. `enrol` signs its own admission, if a member asks for that.
 */
export type Credentials = Pick<
  JoinRequestOptions,
  "proof" | "recoveryTag" | "phraseTag" | "passkeyClaim" | "heads" | "enrol"
>;

/**
 * The members to ask: the inviter at its `addresses`, and the `helpers`. A helper with `admits` is an admin or a
 * keeper. The others are asked only with `membersAdmit`, but each helper can relay a connection to another.
 */
export type Contacts = Pick<
  InviteToken,
  "genesisHash" | "inviter" | "addresses" | "helpers" | "membersAdmit" | "isEncrypted"
> & {
  /** Undefined if the contacts come from a link. A relay lets a stranger through only if it knows this invite. */
  readonly inviteId?: Hash;
};

type Dials = Map<PubKey, Promise<Channel>>;
type Failures = ReadonlyMap<PubKey, LatticeError>;

/**
 * If nobody admits this node, and a member has named one of these problems, only that is reported. The earliest in this
 * list wins. The first two come from a member that recognizes a returning person, the next three from a keeper that
 * names its own fault, and the last from a member that knows about a removal. All say more than the refusal of a member
 * that knows nothing.
 */
const DECISIVE_PROBLEMS = [
  "phrase-needed",
  "awaiting-admin",
  "keeper-damaged",
  "keeper-out-of-service",
  "keeper-restored",
  "removed",
];

/**
 * Resolves with the answer of the member that has agreed. The channel to it is closed by then, but still tells who that
 * member is, and from where it has answered.
 */
export async function requestAdmission(
  contacts: Contacts,
  options: AskOptions,
): Promise<{ channel: Channel; grant: JoinGrant }> {
  const over = new AbortController();
  const signal = options.signal === undefined ? over.signal : AbortSignal.any([over.signal, options.signal]);
  const dials = dialContacts(contacts, { ...options, signal });
  const failures = new Map<PubKey, LatticeError>();
  let keeperRefusal: LatticeError | undefined;
  try {
    while (dials.size > 0) {
      const peer = await firstToSettle(dials);
      const dial = dials.get(peer)!;
      dials.delete(peer);
      try {
        const channel = await dial;
        const grant = await requestJoin(channel, { ...contacts, ...options, ...options.credentials, signal });
        return { channel, grant };
      } catch (thrown) {
        // `explainRefusal` adds advice for the user. `error` is thrown as it is, so that an abort keeps its reason.
        const error = explainRefusal(thrown, hasInvite(contacts) ? "invite" : "phrase", options.self);
        const failure = LatticeError.from(error);
        if (signal.aborted) throw error;
        if (isFinal(failure, { isInviter: peer === contacts.inviter })) {
          if (options.hasBackup !== true || !isKeeperMissingData(failure)) throw error;
          keeperRefusal = failure;
        }
        failures.set(peer, failure);
      }
    }
    // A member's word that the person is out says more than the refusal of a keeper that has lost data.
    if (keeperRefusal !== undefined)
      throw [...failures.values()].find(isFormerMemberRefusal) ?? keeperRefusal;
    throw new LatticeError("unavailable", whyNobodyAdmits(contacts, failures));
  } finally {
    // This cancels the other dials. One may succeed all the same, and its channel must not stay open.
    over.abort();
    for (const dial of dials.values())
      dial.then(
        (late) => late.abort(),
        // The outcome is known, so the other dials no longer matter.
        () => undefined,
      );
  }
}

/** Dials the inviter at once, and the others in two later rounds. */
function dialContacts(
  contacts: Contacts,
  { self, dialler, clock, signal }: AskOptions & { signal: AbortSignal },
): Dials {
  const helpers = contacts.helpers?.filter(({ peer }) => !equalBytes(peer, self)) ?? [];
  const admins = helpers.filter(({ admits }) => admits);
  const others = helpers.filter(({ admits }) => !admits);
  // All helpers are offered as relays, and are tried in this order. That only affects how soon one is found.
  const relays = [...others, ...admins];
  const dial = async (member: Named): Promise<Channel> =>
    await dialler.openInvited(member, JOIN_PROTOCOL, {
      relays: relays.filter((relay) => relay !== member),
      ...(contacts.inviteId && { secretHash: contacts.inviteId }),
      signal,
    });

  const dials: Dials = new Map();
  /** Dials these members after the delay, or as soon as all earlier dials have failed. */
  const dialLater = (members: readonly Named[], delayMs: number): void => {
    const earlier = [...dials.values()];
    const headStart = new Promise<void>((resolve) => {
      const cancel = clock.after(delayMs, resolve);
      // Each dial keeps its own error. Here it only matters that all have failed.
      Promise.any(earlier).catch(() => resolve(cancel()));
      signal.addEventListener("abort", () => resolve(cancel()));
    });
    for (const member of members) {
      const dialling = headStart.then(() => dial(member));
      dials.set(member.peer, dialling);
    }
  };

  // Host names that a token only passes on must not lead to this machine, or a member could make the newcomer probe it.
  // The inviter has put in its own addresses, and the user has chosen its token, so "machine" lifts that limit.
  const { inviter, addresses } = contacts;
  dials.set(inviter, dial({ peer: inviter, addresses, nameScope: "machine" }));
  // An inviter without an address is most likely a web page. Nobody can dial that, so its keeper must answer instead.
  // It gets no head start.
  const headStartMs = addresses.length > 0 ? INVITER_HEAD_START_MS : 0;
  dialLater(admins, headStartMs);
  dialLater(contacts.membersAdmit === true ? others : [], headStartMs + INVITER_HEAD_START_MS);
  return dials;
}

/** Resolves with the peer whose dial succeeds or fails first. */
function firstToSettle(dials: Dials): Promise<PubKey> {
  const settled = [...dials].map(([peer, dial]) =>
    dial.then(
      () => peer,
      () => peer,
    ),
  );
  return Promise.race(settled);
}

function hasInvite({ inviteId }: Contacts): boolean {
  return inviteId !== undefined;
}

function isInviterAdminOrKeeper({ inviter, helpers = [] }: Contacts, peer: PubKey): boolean {
  return peer === inviter || helpers.some((helper) => helper.peer === peer && helper.admits);
}

/**
 * Whether it is useless to ask others after this failure. The inviter knows its invite, so any refusal by it is final.
 * Another member may not have received the invite yet, or may have a wrong clock. So such a member is believed only if
 * it says that the invite is used or withdrawn.
 */
function isFinal(failure: LatticeError, { isInviter }: { isInviter: boolean }): boolean {
  const { code, details } = failure;
  return isInviter ? isAnswer(failure) : code === "invite-used" || details["refusal"] === "withdrawn";
}

/** The codes `unavailable` and `closed` say only that a member cannot answer now. */
function isAnswer({ code }: LatticeError): boolean {
  return code !== "unavailable" && code !== "closed";
}

/** An answer may also be about something else: a limit that a keeper has reached says nothing about the invite. */
function refusesInvite({ code }: LatticeError): boolean {
  return code.startsWith("invite-") || code === "permission-denied";
}

/** Chooses the most helpful reason among the failures of all contacts. */
function whyNobodyAdmits(contacts: Contacts, failures: Failures): Reason {
  const errors = [...failures.values()];
  for (const code of DECISIVE_PROBLEMS) {
    const problem = errors.map(reasonOf).find((each) => codeIn(each)?.code === code);
    if (problem !== undefined) return code === "removed" ? unconfirmedRemoval(contacts, problem) : problem;
  }

  // A browser may forbid every dial, as when a page lacks the permission for the local network. The usual advice to
  // wait for a member would then be wrong. Only a direct dial fails like that, so its `way` is an address.
  const attempts = errors.flatMap((error) => (error instanceof UnreachableError ? error.attempts : []));
  const [first] = attempts;
  if (first !== undefined && attempts.every(({ failure }) => failure === "no-permission"))
    return coded("cannot-sync", {}, reason`cannot join: ${first.text}. Tried ${first.way as string}`);

  // Without an invite, `invite-invalid` says that a member does not know the phrase. It may just be behind.
  const unknownPhrase = errors.find(({ code }) => code === "invite-invalid");
  if (unknownPhrase !== undefined && !hasInvite(contacts))
    return reason`${reasonOf(unknownPhrase)}; if the phrase is new, ${advice("retry", "try again")} when more members are online`;

  return nobodyAvailable(contacts, failures);
}

/** A refusal by the inviter is final, so this one comes from another member, which may have missed a readmission. */
function unconfirmedRemoval(contacts: Contacts, problem: Reason): Reason {
  const who = hasInvite(contacts) ? "the inviter is" : "more members are";
  return reason`${problem}; if this device was readmitted since, ${advice("retry", "try again")} when ${who} online`;
}

/** Lists what each contact has answered, or why it was unreachable. */
function nobodyAvailable(contacts: Contacts, failures: Failures): Reason {
  const tried = [...failures].map(([peer, failure]) => {
    const why = failure instanceof UnreachableError ? attemptsText(failure.attempts) : reasonOf(failure);
    const title = hasInvite(contacts) ? `${titleOf(contacts, peer)} ` : "";
    return reason`${title}${shortForm(peer)}: ${why}`;
  });
  const needed = hasInvite(contacts) ? titleOfAdmins(contacts) : "member or keeper in the link";
  // A refusal by the inviter would have ended the join, so the inviter has not answered. The user must wait for the
  // inviter if another contact does not know the invite, or if an admin or keeper has refused.
  const isInviteUnknown = tried.some((each) => codeIn(each)?.data["cause"] === "unknown-invite");
  const adminFailures = [...failures]
    .filter(([peer]) => isInviterAdminOrKeeper(contacts, peer))
    .map(([, each]) => each);
  const needsInviter = isInviteUnknown || (hasInvite(contacts) && adminFailures.some(isAnswer));
  const verdict = adminFailures.some(refusesInvite) ? "refuse this invite" : "cannot admit this node now";
  const cause = needsInviter
    ? `the inviter does not answer, and the others ${isInviteUnknown ? "do not know this invite" : verdict}`
    : `no ${needed} is available`;
  const remedy = reason`${advice("retry", "try again")} when ${needsInviter ? "the inviter" : "one"} is online; if it is behind a router, forward its port, or ${advice("connect-back", "let it connect to")} the address of this node`;
  const ifGone = hasInvite(contacts)
    ? reason`; if it is gone for good, ${advice("ask-invite", "ask for a new invite", "for a new invite")}`
    : "";
  const text = reason`cannot join, because ${cause}: ${remedy}${ifGone}. Tried ${joinReasons(tried, "; ")}`;

  // The text takes the code of the first refusal, which says more than silence. A member that does not know the invite
  // is ignored, because it may not have received it yet.
  const answer = tried.map(codeIn).find((each) => each && each.data["cause"] !== "unknown-invite");
  return coded(answer?.code ?? "nobody-reachable", answer?.data ?? {}, text);
}

function titleOf(contacts: Contacts, peer: PubKey): string {
  if (peer === contacts.inviter) return "inviter";
  return isInviterAdminOrKeeper(contacts, peer) ? titleOfAdmins(contacts) : "member";
}

/** An invite does not say which of those who admit are keepers. Only an encrypted store can have one. */
function titleOfAdmins({ isEncrypted }: Contacts): string {
  return isEncrypted === true ? "keeper or admin" : "admin";
}
