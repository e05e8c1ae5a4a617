/**
 * Finds the admissions that put a key into a person (people.md §1). Core.
 *
 * This ignores revocations, so more ops never take anything away. It therefore decides whose intentions are witnessed.
 * settle-members.ts decides which of these admissions count.
 */
import { bytesKey, compareBytes, equalBytes, idHash, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isPeopleRaise } from "../agreed.ts";
import { faultOfAdmit, type SystemOpAt } from "../apply-op.ts";
import { mayAdminister, mayWrite, Role } from "../roles.ts";
import { verifyConsent } from "./consent.ts";

export class Affiliations {
  readonly #creator: { readonly id: IntentionId };
  readonly #granted = new Map<string, Role>();
  /** Each is a key followed by a person. */
  readonly #pairs = new Set<string>();
  readonly #consents = new Map<string, weaver.Consent>();
  /** The first raise to the level of people. It need not count, or a revocation could undo who is witnessed. */
  #sinceId: IntentionId | undefined;

  /** `ops` must be in the order of their ids. */
  constructor(creator: { readonly id: IntentionId; readonly author: PubKey }, ops: readonly SystemOpAt[]) {
    this.#creator = creator;
    this.#grant(creator.author, Role.OWNER);
    for (const at of ops) this.add(at);
  }

  /** Its id must be greater than those before. */
  add(at: SystemOpAt): void {
    const { op } = at.op;
    const role = this.#roleOf(at.author);
    if (isPeopleRaise(at.op) && mayAdminister(role)) this.#sinceId ??= at.id;
    else if (op.oneofKind === "admit") this.#admit(at, op.admit, role);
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

  #admit({ id, author }: SystemOpAt, admit: weaver.Admit, role: Role): void {
    const { member, consent } = admit;
    const isByAdmin = faultOfAdmit(admit, role) === "";
    if (isByAdmin) this.#grant(member, admit.role);
    if (consent === undefined || this.#sinceId === undefined) return;
    const isByOwn = this.has(author, consent.person) && faultOfAdmit(admit, role, { isByOwn: true }) === "";
    // An admin may found a person or change its role, but not slip a key of its own into it.
    if (!isByOwn && !(isByAdmin && this.has(member, consent.person))) return;
    if (!verifyConsent(member, idHash(this.#creator.id), consent)) return;
    this.#grant(member, admit.role);
    this.#pairs.add(bytesKey(member) + bytesKey(consent.person));
    this.#consents.set(bytesKey(id), consent);
  }

  #roleOf(key: Uint8Array): Role {
    return this.#granted.get(bytesKey(key)) ?? Role.UNSPECIFIED;
  }

  #grant(member: Uint8Array, role: Role): void {
    const key = bytesKey(member);
    this.#granted.set(key, Math.max(role, this.#granted.get(key) ?? role));
  }
}
