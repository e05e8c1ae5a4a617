/**
 * Builds the revocation that ends an invite for good, and chooses which of the people who joined with it stay
 * (people.md §3). The code calls today's invites *tickets*, and that revocation a *closing*.
 *
 * A ticket is a signing key, so any holder of its token could sign a backdated *use*, the op that admits a newcomer.
 * The closing prevents that: it lists the uses that count, as the `tips` of its `cut`. A use counts if any closing
 * lists it. So if Ann has seen only Ben join, Cara has seen only Dan, and both close the ticket, Ben and Dan stay.
 *
 * A ticket that adds a device to a user's group of keys, their *person*, is stricter, because a stranger would act as
 * that user. The device is *unconfirmed* until an older key of that person closes the ticket, and that closing
 * overrides all others. The ticket's grant of a role, a `Term`, names a `person` only in that case.
 */
import type { Store } from "@lattice/kernel";
import { revocationOp } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  defined,
  equalBytes,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  CUT_TIPS_MAX,
  keyInviteId,
  NONCE_BYTES,
  Role,
  verifyUse,
  type SystemState,
} from "@lattice/systemstore";
import { systemStep, type Step } from "./key-chain.ts";
import { writeOf } from "./write-of.ts";

interface Use {
  readonly id: IntentionId;
  /** The key that it admits. */
  readonly member: PubKey;
  /** Its op. */
  readonly admit: weaver.Admit;
  /** False if it is invalid, or if the closings so far have not kept it. */
  readonly counts: boolean;
}

/**
 * Keeps the uses that have arrived first on this node, up to the ticket's limit, because their dates could be false. A
 * thief's use may be among those. So it also keeps the uses that admit the `keptDevices` keys, which the caller wants
 * to stay.
 */
export function ticketClosing(
  root: Store,
  ticket: PubKey,
  { random, keptDevices }: { random: Random; keptDevices: readonly PubKey[] },
): Step[] {
  const { system } = root;
  const arrival = ({ id }: Use): number => writeOf(root, id).ordinal;
  const allUses = usesOf(system, ticket).sort((a, b) => arrival(a) - arrival(b));
  const admitsKeptDevice = ({ member }: Use): boolean => keptDevices.some((key) => equalBytes(key, member));

  const kept = ticketTermsOf(system, ticket).flatMap((term) => {
    const uses = allUses.filter((use) => fitsGrant(use, term));
    const counting = firstOfEachMember(uses.filter(({ counts }) => counts));
    const allowed = allowedUses(root, { ticket, term, uses, counting });
    return counting.filter((use) => allowed.includes(use) || admitsKeptDevice(use));
  });
  // One use can fit several grants of the ticket.
  const ids = [...new Set(kept)].map(({ id }) => id);
  return closingThatKeeps(root, ticket, { ids, random });
}

/** A key that has used the ticket twice takes only one of its places. */
function firstOfEachMember(uses: readonly Use[]): Use[] {
  const usesByMember = Map.groupBy(uses, ({ member }) => bytesKey(member));
  return [...usesByMember.values()].map(([first]) => first!);
}

/**
 * Chooses the uses to keep under one grant of the ticket. `uses` are all that fit this grant. `counting` are those that
 * count now, one for each key. Both are in the order of arrival.
 */
function allowedUses(
  root: Store,
  { ticket, term, uses, counting }: { ticket: PubKey; term: weaver.Term; uses: Use[]; counting: Use[] },
): Use[] {
  const { system, genesisHash } = root;
  // A revocation's `role` is the one that remains, so these are the ones that end the ticket.
  const closings = term.revocations.filter(({ role }) => role === Role.UNSPECIFIED);
  const { uses: limit } = defined(system.invite(keyInviteId(ticket)), "a ticket is listed as an invite");
  const isForDevice = term.person !== undefined;
  // A ticket for a device admits only one, whatever limit it claims.
  if (closings.length === 0) return counting.slice(0, isForDevice ? 1 : limit);
  // The earlier closings have chosen the uses that count.
  if (!owesClosing(root, term)) return counting;

  // This closing confirms the device. An admin that has seen the token could have added a device of its own, and
  // written a closing that keeps only that device. So the use must be the first valid one, and all earlier closings
  // must have kept it. Otherwise this closing keeps no use, and so confirms no device.
  const first = uses.find(({ id, admit }) => verifyUse(admit, { genesisHash, ticket, id }));
  if (first === undefined) return [];
  const keepsFirst = ({ cut }: weaver.Revocation): boolean =>
    defined(cut, "no step down ends a ticket").tips.some((tip) => equalBytes(tip, first.id));
  return closings.every(keepsFirst) ? [first] : [];
}

/** One cut can name only so many uses, so this may take several closings. It takes one even if it keeps no use. */
export function closingThatKeeps(
  root: Store,
  ticket: PubKey,
  { ids, random }: { ids: readonly IntentionId[]; random: Random },
): Step[] {
  const count = Math.max(1, Math.ceil(ids.length / CUT_TIPS_MAX));
  return Array.from({ length: count }, (_, at) => {
    const tips = ids.slice(at * CUT_TIPS_MAX, (at + 1) * CUT_TIPS_MAX).sort(compareBytes);
    const closing = {
      member: ticket,
      role: Role.UNSPECIFIED,
      // The nonce and the author give each revocation a unique name.
      nonce: random.bytes(NONCE_BYTES),
      // A ticket has no role in child stores, so they need no cuts.
      children: [],
      // With this flag, the revocation ends only the key's grants as a ticket, and its tips name single uses.
      isClosing: true,
    };
    // A revocation counts only if the write that carries it also has the tips as parents. The second argument adds
    // them.
    return systemStep(revocationOp(root, closing, tips), tips);
  });
}

/**
 * Finds the use with which a key has joined, if that use does not count, as after a closing that had not seen it.
 * Another closing can then keep it. The use has admitted either the key itself, or the *recovery key* of the user's
 * phrase, which has then admitted the key.
 */
export function cutUseOf(system: SystemState, key: PubKey): { ticket: PubKey; id: IntentionId } | undefined {
  const admitter = admitterIfCut(system, key);
  const user = admitter && !system.isTicket(admitter) ? admitter : key;
  const ticket = admitterIfCut(system, user);
  if (ticket === undefined || !system.isTicket(ticket)) return undefined;

  const use = usesOf(system, ticket).find(({ member }) => equalBytes(member, user));
  return use && { ticket, id: use.id };
}

/** The author of the key's first admission. Undefined unless the key is known, but none of its grants counts. */
function admitterIfCut(system: SystemState, key: PubKey): PubKey | undefined {
  if (system.standingOf(key)?.terms.length !== 0) return undefined;
  const id = system.admissionOf(key);
  return id && (system.op(id)?.author as PubKey | undefined);
}

/**
 * The key's grants as a ticket. There can be several, because a member that has the token can issue the same key as its
 * own ticket too.
 */
export function ticketTermsOf(system: SystemState, key: PubKey): weaver.Term[] {
  return system.standingOf(key)!.terms.filter(({ isTicket }) => isTicket);
}

/** Whether the ticket adds a device, and no older key of that person has closed it. Only that confirms the device. */
export function lacksOwnClosing(system: SystemState, ticket: weaver.Term): boolean {
  return (
    ticket.person !== undefined &&
    !ticket.revocations.some(({ by }) => isSenior(system, by as PubKey, ticket))
  );
}

/** Whether the ticket lacks the closing that confirms its device, and this node is a key that can write it. */
export function owesClosing({ system, author }: Store, ticket: weaver.Term): boolean {
  return lacksOwnClosing(system, ticket) && isSenior(system, author, ticket);
}

/**
 * Whether the key has a grant in the ticket's person that is older than the ticket, and at least as high. Ids sort by
 * their dates. The ticket must be one for a device.
 */
function isSenior(system: SystemState, key: PubKey, { person, id, role }: weaver.Term): boolean {
  const isOlder = (term: weaver.Term): boolean =>
    equalBytes(term.person ?? key, person!) && compareBytes(term.id, id) < 0 && term.role >= role;
  return system.standingOf(key)!.terms.some(isOlder);
}

/**
 * Whether the use fits this grant of the ticket: the admitted key joins the grant's person. If the grant names none,
 * that key must found a person of its own.
 */
function fitsGrant({ admit, member }: Use, { person = member }: weaver.Term): boolean {
  return admit.consent !== undefined && equalBytes(admit.consent.person, person);
}

/**
 * All admissions by the ticket that claim to be uses, whether they count or not. The claim is the `useSignature`, with
 * which the admitted key agrees to this use. It is not verified here.
 */
function usesOf(system: SystemState, ticket: PubKey): Use[] {
  return [...system.ops()].flatMap(({ id, author, op: { op }, void: voidReason }) => {
    if (!equalBytes(author, ticket) || op.oneofKind !== "admit" || !op.admit.useSignature) return [];
    const { admit } = op;
    return {
      // These bytes are views of the storage's buffer, so they are copied.
      id: id.slice() as IntentionId,
      member: admit.member.slice() as PubKey,
      admit,
      counts: voidReason === "",
    };
  });
}
