/**
 * Tells admins that a former member asks to come back (people.md §5).
 *
 * An invite often cannot let a former member in again, because an admin must decide that. When this node refuses a join
 * for that reason, it notes the request here. A page reaches only a keeper, so the node also passes the request to each
 * admin that syncs with it. An admin's findings then advise a readmission. The requests are kept only in memory, one
 * for each person. One shows until it is answered, or for `ASKS_BACK_MS`.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  coded,
  PUBKEY_BYTES,
  reason,
  toHex,
  type Clock,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { sync } from "@lattice/proto";
import { checkShape, type SessionExtension, type SessionPort } from "@lattice/sync";
import { ASKS_BACK_MS } from "../../../limits.ts";
import { isSamePerson } from "../members/key-checks.ts";
import { mayAskBack } from "../people/has-gone-alone.ts";
import { grantCountOf } from "../people/readmissions.ts";

interface Request {
  /** The former key that a readmission would name. */
  readonly key: PubKey;
  readonly atMs: number;
  /** How many grants the key had then. A further grant answers the request, even if it is revoked again. */
  readonly grantCount: number;
}

export class ReadmissionRequests {
  readonly #clock: Clock;
  /**
   * By the `bytesKey` of a root's genesis hash, because a keeper closes a team that nobody uses. The inner maps are by
   * that of a person.
   */
  readonly #requestsByRoot = new Map<string, Map<string, Request>>();
  /** The live sessions whose peers take requests. */
  readonly #sessions = new Set<SessionPort>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(root: Store, key: PubKey): void {
    const request = { key, atMs: this.#clock.now(), grantCount: grantCountOf(root.system, key) };
    this.#keep(root, request);
    for (const session of this.#sessions) if (session.store === root) this.#pass(session, request);
  }

  /** Requests wait until the session is live, because the peer may first have to hear of the removal. */
  extend(session: SessionPort): SessionExtension {
    return {
      flag: "asksBack",
      receive: { asksBack: (message) => this.#receive(session.store, message) },
      onLive: () => {
        this.#sessions.add(session);
        for (const request of this.#openIn(session.store)) this.#pass(session, request);
      },
      close: () => void this.#sessions.delete(session),
    };
  }

  findings(root: Store): Reason[] {
    const open = this.#openIn(root);
    if (open.length === 0 || !root.roster.can(root.author, "admin")) return [];

    return open.map(({ key }) => {
      const member = root.system.personName(key) || shortForm(key);
      // The text says "somebody", because a new device shows only a hash of its phrase's public key, which anybody can
      // copy.
      const text = reason`somebody asks to come back as the former member ${member}: if you agree, ${advice("readmit", "readmit it", toHex(key))}`;
      return coded("member-asks-back", { member }, text);
    });
  }

  isAsking(root: Store, member: PubKey): boolean {
    return this.#openIn(root).some(({ key }) => isSamePerson(root.system, key, member));
  }

  #pass(session: SessionPort, { key: member, atMs, grantCount }: Request): void {
    if (!session.mayRead() || !session.store.roster.can(session.peer, "admin")) return;
    const ageMs = Math.max(0, Math.floor(this.#clock.now() - atMs));
    session.send({ oneofKind: "asksBack", asksBack: { member, grantCount, ageMs } });
  }

  /** The peer may lie. So it can name only a key that may ask by itself, and never a stolen device. */
  #receive(root: Store, { member, grantCount, ageMs }: sync.AsksBack): void {
    checkShape("asksBack", member.length === PUBKEY_BYTES);
    const request = { key: member.slice() as PubKey, atMs: this.#clock.now() - ageMs, grantCount };
    if (this.#isOpen(root, request) && mayAskBack(root.system, request.key)) this.#keep(root, request);
  }

  #keep(root: Store, request: Request): void {
    for (const [name, requests] of this.#requestsByRoot)
      if (![...requests.values()].some((each) => this.#isRecent(each))) this.#requestsByRoot.delete(name);

    const name = bytesKey(root.genesisHash);
    const requests = this.#requestsByRoot.get(name) ?? new Map<string, Request>();
    requests.set(bytesKey(root.system.personOf(request.key)), request);
    this.#requestsByRoot.set(name, requests);
  }

  #openIn(root: Store): Request[] {
    const requests = this.#requestsByRoot.get(bytesKey(root.genesisHash))?.values() ?? [];
    return [...requests].filter((request) => this.#isOpen(root, request));
  }

  #isOpen({ system }: Store, request: Request): boolean {
    const { key, grantCount } = request;
    const isUnanswered = system.isFormerMember(key) && grantCountOf(system, key) === grantCount;
    // The person may have come back without an admin, with a phrase that has stayed in the store.
    const isPersonBack = system.devicesOf(key).length > 0;
    return isUnanswered && !isPersonBack && this.#isRecent(request);
  }

  #isRecent({ atMs }: Request): boolean {
    return this.#clock.now() - atMs < ASKS_BACK_MS;
  }
}
