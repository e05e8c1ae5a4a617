/** Closes tickets (people.md §3). Their closings add up, so every key that outranks a ticket may write one. */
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
  readonly member: PubKey;
  readonly admit: weaver.Admit;
  readonly counts: boolean;
}

/** Keeps the uses that have arrived first, up to the limit, because their dates could be false. It also keeps those of `spared`. */
export function ticketClosing(
  root: Store,
  ticket: PubKey,
  { random, spared }: { random: Random; spared: readonly PubKey[] },
): Step[] {
  const { system } = root;
  const arrival = ({ id }: Use): number => writeOf(root, id).ordinal;
  const all = usesOf(system, ticket).sort((a, b) => arrival(a) - arrival(b));
  const kept = ticketTermsOf(system, ticket).flatMap((term) => {
    const uses = all.filter((use) => isUnder(use, term));
    const firsts = [
      ...Map.groupBy(
        uses.filter(({ counts }) => counts),
        ({ member }) => bytesKey(member),
      ).values(),
    ].map(([first]) => first!);
    const allowed = allowedUses(root, { ticket, term, uses, firsts });
    return firsts.filter((use) => allowed.includes(use) || spared.some((key) => equalBytes(key, use.member)));
  });
  return closingThatKeeps(root, ticket, { ids: [...new Set(kept)].map(({ id }) => id), random });
}

/** `firsts` are the first uses of each key that count now. */
function allowedUses(
  root: Store,
  { ticket, term, uses, firsts }: { ticket: PubKey; term: weaver.Term; uses: Use[]; firsts: Use[] },
): Use[] {
  const { system, genesisHash } = root;
  const closings = term.revocations.filter(({ role }) => role === Role.UNSPECIFIED);
  const { uses: limit } = defined(system.invite(keyInviteId(ticket)), "a ticket is listed as an invite");
  if (closings.length === 0) return firsts.slice(0, term.person ? 1 : limit);
  if (!owesClosing(root, term)) return firsts;
  // This closing confirms the device, so no single admin may have chosen it.
  const first = uses.find(({ id, admit }) => verifyUse(admit, { genesisHash, ticket, id }));
  const keeps = ({ cut }: weaver.Revocation): boolean =>
    defined(cut, "no step down ends a ticket").tips.some((tip) => equalBytes(tip, first!.id));
  return first && closings.every(keeps) ? [first] : [];
}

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
      nonce: random.bytes(NONCE_BYTES),
      children: [],
      isClosing: true,
    };
    return systemStep(revocationOp(root, closing, tips), tips);
  });
}

/** The use with which the key, or the recovery key that has admitted it, has joined. Undefined unless only a closing has cut it. */
export function cutUseOf(system: SystemState, key: PubKey): { ticket: PubKey; id: IntentionId } | undefined {
  const admitterOf = (member: PubKey): PubKey | undefined => {
    const id = system.standingOf(member)?.terms.length === 0 ? system.admissionOf(member) : undefined;
    return id && (system.op(id)?.author as PubKey | undefined);
  };
  const first = admitterOf(key);
  const member = first && !system.isTicket(first) ? first : key;
  const ticket = admitterOf(member);
  const id =
    ticket && system.isTicket(ticket)
      ? usesOf(system, ticket).find((use) => equalBytes(use.member, member))?.id
      : undefined;
  return ticket && id && { ticket, id };
}

/** A holder that is a member can make the key a ticket of its own too. */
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

/** Whether this node can write the closing that `lacksOwnClosing` misses. */
export function owesClosing({ system, author }: Store, ticket: weaver.Term): boolean {
  return lacksOwnClosing(system, ticket) && isSenior(system, author, ticket);
}

function isSenior(system: SystemState, key: PubKey, { person, id, role }: weaver.Term): boolean {
  const isOlder = (term: weaver.Term): boolean =>
    equalBytes(term.person ?? key, person!) && compareBytes(term.id, id) < 0 && term.role >= role;
  return system.standingOf(key)!.terms.some(isOlder);
}

function isUnder({ admit, member }: Use, { person = member }: weaver.Term): boolean {
  return admit.consent !== undefined && equalBytes(admit.consent.person, person);
}

function usesOf(system: SystemState, ticket: PubKey): Use[] {
  return [...system.ops()].flatMap(({ id, author, op: { op }, void: reason }) =>
    equalBytes(author, ticket) && op.oneofKind === "admit" && op.admit.useSignature
      ? {
          id: id.slice() as IntentionId,
          member: op.admit.member.slice() as PubKey,
          admit: op.admit,
          counts: reason === "",
        }
      : [],
  );
}
