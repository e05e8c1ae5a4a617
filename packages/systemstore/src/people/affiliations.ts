/**
 * Finds the admissions that put a key into a person (people.md §1). Core.
 *
 * This ignores revocations, so more ops never take anything away. It therefore decides whose intentions are witnessed.
 * settle-members.ts decides which of these admissions count.
 */
import {
  assert,
  bytesKey,
  compareBytes,
  equalBytes,
  idHash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isPeopleRaise, TICKET_LEVEL } from "../agreed.ts";
import { faultOfAdmit, type SystemOpAt } from "../apply-op.ts";
import { mayAdminister, mayWrite, Role } from "../roles.ts";
import { KeyKind, verifyConsent, verifyStandingConsent } from "./consent.ts";
import { verifyUse } from "./ticket-use.ts";

interface Use {
  readonly ticket: Uint8Array;
  readonly member: Uint8Array;
  readonly person: Uint8Array;
}

export class Affiliations {
  readonly #creator: { readonly id: IntentionId };
  readonly #granted = new Map<string, Role>();
  /** By a key followed by a person: the keys of that person that vouch for it. A ticket vouches for nobody. */
  readonly #pairs = new Map<string, Set<string>>();
  /** Each is a ticket followed by its person, which is the ticket itself unless it adds a device. Any holder can add one. */
  readonly #tickets = new Set<string>();
  /** By id: the admissions that make a ticket, and those that use one. */
  readonly #ticketOps = new Map<string, "ticket" | Use>();
  readonly #consents = new Map<string, weaver.Consent>();
  /** The first raise to the level of people. It need not count, or a revocation could undo who is witnessed. */
  #sinceId: IntentionId | undefined;
  #ticketsSinceId: IntentionId | undefined;
  #lastId: IntentionId | undefined;

  /** `ops` must be in the order of their ids. */
  constructor(creator: { readonly id: IntentionId; readonly author: PubKey }, ops: readonly SystemOpAt[]) {
    this.#creator = creator;
    this.#grant(creator.author, Role.OWNER);
    for (const at of ops) this.add(at);
  }

  add(at: SystemOpAt): void {
    assert(compareBytes(at.id, this.#lastId ?? at.id) >= 0, "ops are folded in the order of their ids");
    this.#lastId = at.id;
    const { op } = at.op;
    const role = this.#roleOf(at.author);
    if (isPeopleRaise(at.op) && mayAdminister(role)) {
      this.#sinceId ??= at.id;
      if (isPeopleRaise(at.op, TICKET_LEVEL)) this.#ticketsSinceId ??= at.id;
    } else if (op.oneofKind === "admit") this.#admit(at, op.admit, role);
    else if (op.oneofKind === "revoke") this.#confirm(at, op.revoke);
    else if (op.oneofKind === "redeem" && mayWrite(role)) this.#grant(op.redeem.member, Role.READER);
  }

  /** See `mayBeWitnessed`. */
  isWitnessed(key: PubKey): boolean {
    return this.#roleOf(key) >= (this.#sinceId === undefined ? Role.WRITER : Role.READER);
  }

  /** Undefined if the store has no people. */
  get sinceId(): IntentionId | undefined {
    return this.#sinceId;
  }

  /** Undefined if the store has no tickets. */
  get ticketsSinceId(): IntentionId | undefined {
    return this.#ticketsSinceId;
  }

  /** Whether this admission makes a ticket. */
  isTicket(id: Uint8Array): boolean {
    return this.#ticketOps.get(bytesKey(id)) === "ticket";
  }

  /** Whether this admission is a valid use of its author, which is a ticket. */
  isUse(id: IntentionId): boolean {
    return typeof this.#ticketOps.get(bytesKey(id)) === "object";
  }

  /** Whether the person's first key vouches for the key, directly or not. Anybody who has seen a ticket can get a key that it does not. */
  isConfirmed(key: Uint8Array, person: Uint8Array): boolean {
    if (this.#tickets.size === 0) return this.has(key, person);
    const first = bytesKey(person);
    const found = new Set([bytesKey(key)]);
    for (const each of found) for (const voucher of this.#pairs.get(each + first) ?? []) found.add(voucher);
    return found.has(first);
  }

  /** Whether the rules for people hold for this op. */
  applyTo(id: IntentionId): boolean {
    return this.#sinceId !== undefined && compareBytes(id, this.#sinceId) > 0;
  }

  /** Undefined if the admission makes the key a device and its own person, or is not allowed. */
  consentIn(id: IntentionId): weaver.Consent | undefined {
    return this.#consents.get(bytesKey(id));
  }

  /** Whether the key has ever been admitted to the person. */
  has(key: Uint8Array, person: Uint8Array): boolean {
    return equalBytes(key, person) || this.#pairs.has(bytesKey(key) + bytesKey(person));
  }

  #admit(at: SystemOpAt, admit: weaver.Admit, role: Role): void {
    const { id, author } = at;
    const { member, consent } = admit;
    const isByAdmin = faultOfAdmit(admit, role) === "";
    if (isByAdmin) this.#grant(member, admit.role);
    if (consent === undefined || this.#sinceId === undefined) return;
    const fits = faultOfAdmit(admit, role, { isByOwn: true }) === "";
    const isUse = fits && this.#isUse(at, admit, consent);
    const isByOwn = fits && this.has(author, consent.person);
    // An admin may found a person or change its role, but not slip a key of its own into it.
    if (!isUse && !isByOwn && !(isByAdmin && this.isConfirmed(member, consent.person))) return;
    if (!this.#hasConsented(member, consent)) return;
    this.#grant(member, admit.role);
    this.#consents.set(bytesKey(id), consent);
    const vouchers = this.#vouchersOf(member, consent.person);
    if (isUse) this.#ticketOps.set(bytesKey(id), { ticket: author, member, person: consent.person });
    else if (this.#ticketsSinceId !== undefined && consent.kind === KeyKind.INVITE && admit.uses) {
      this.#ticketOps.set(bytesKey(id), "ticket");
      this.#tickets.add(bytesKey(member) + bytesKey(consent.person));
    } else if (isByOwn) vouchers.add(bytesKey(author));
  }

  /** The key founds a person, or becomes a device of the ticket's. */
  #isUse({ id, author }: SystemOpAt, admit: weaver.Admit, { person, kind }: weaver.Consent): boolean {
    const isTicketOf = (own: Uint8Array): boolean => this.#tickets.has(bytesKey(author) + bytesKey(own));
    const isRight = equalBytes(person, admit.member)
      ? isTicketOf(author) && kind !== KeyKind.INVITE
      : !equalBytes(person, author) && isTicketOf(person) && kind === KeyKind.UNSPECIFIED;
    return isRight && verifyUse(admit, { genesisHash: idHash(this.#creator.id), ticket: author, id });
  }

  /** The author of a closing vouches for the devices that it keeps. That matters only if it is confirmed itself. */
  #confirm({ author }: SystemOpAt, { member: ticket, tips }: weaver.Revoke): void {
    for (const use of tips.map((id) => this.#ticketOps.get(bytesKey(id))))
      if (typeof use === "object" && equalBytes(use.ticket, ticket))
        this.#vouchersOf(use.member, use.person).add(bytesKey(author));
  }

  #hasConsented(member: Uint8Array, consent: weaver.Consent): boolean {
    const { device, person } = consent;
    const isStanding = device !== undefined && this.#ticketsSinceId !== undefined && this.has(device, person);
    return (
      (isStanding && verifyStandingConsent(member, consent)) ||
      verifyConsent(member, idHash(this.#creator.id), consent)
    );
  }

  #vouchersOf(key: Uint8Array, person: Uint8Array): Set<string> {
    const pair = bytesKey(key) + bytesKey(person);
    if (!this.#pairs.has(pair)) this.#pairs.set(pair, new Set());
    return this.#pairs.get(pair)!;
  }

  #roleOf(key: Uint8Array): Role {
    return this.#granted.get(bytesKey(key)) ?? Role.UNSPECIFIED;
  }

  #grant(member: Uint8Array, role: Role): void {
    const key = bytesKey(member);
    this.#granted.set(key, Math.max(role, this.#granted.get(key) ?? role));
  }
}
