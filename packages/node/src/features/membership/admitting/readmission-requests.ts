/**
 * Tells admins that a former member asks to come back (people.md §5).
 *
 * An invite often cannot let a former member in again, because an admin must decide that. When this node refuses a join
 * for that reason, it notes the request here. This node may not be an admin: a web page reaches only a *keeper*, a
 * server that stores the team's encrypted writes. So the node passes the request to each admin that syncs with it.
 *
 * An admin's *findings*, the warnings in a store's status, then advise a *readmission*: giving the person a role again.
 * The *inventory*, this node's own database, keeps one request for each person. A request is *open* until it is
 * answered, for at most `ASKS_BACK_MS`. Requests belong to a *root*, the store that holds the members.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  coded,
  equalBytes,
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
import { ASKS_BACK_MS, ASKS_BACK_SAVE_MS } from "../../../limits.ts";
import type { Inventory, ReturnRequest } from "../../../stores/inventory.ts";
import { isSamePerson } from "../members/key-checks.ts";
import { mayRequestReadmission } from "../people/former-keys.ts";
import { grantCountOf } from "../people/readmissions.ts";

export class ReadmissionRequests {
  readonly #clock: Clock;
  readonly #inventory: Inventory;
  /** The live sessions whose peers take requests. */
  readonly #sessions = new Set<SessionPort>();

  constructor({ clock, inventory }: { readonly clock: Clock; readonly inventory: Inventory }) {
    this.#clock = clock;
    this.#inventory = inventory;
  }

  note(root: Store, key: PubKey): void {
    const request = { key, atMs: this.#clock.now(), grantCount: grantCountOf(root.system, key) };
    this.#keep(root, request);
    for (const session of this.#sessions) if (session.store === root) this.#pass(session, request);
  }

  /**
   * Adds the message `asksBack`, which carries one request, to a sync session. Requests wait until the session is
   * *live*, after its first sync. Before that, an admin may not have heard of the removal, and would ignore them.
   */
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

  /** Only admins can answer a request. It travels with its age, so the two clocks need not agree. */
  #pass(session: SessionPort, { key: member, atMs, grantCount }: ReturnRequest): void {
    if (!session.mayRead() || !session.store.roster.can(session.peer, "admin")) return;
    const ageMs = Math.max(0, Math.floor(this.#clock.now() - atMs));
    session.send({ oneofKind: "asksBack", asksBack: { member, grantCount, ageMs } });
  }

  /**
   * The peer may lie. So this ignores a key that could not ask by itself, such as a device that was removed as stolen.
   */
  #receive(root: Store, { member, grantCount, ageMs }: sync.AsksBack): void {
    checkShape("asksBack", member.length === PUBKEY_BYTES);
    const request = { key: member.slice() as PubKey, atMs: this.#clock.now() - ageMs, grantCount };
    if (this.#isOpen(root, request) && mayRequestReadmission(root.system, request.key))
      this.#keep(root, request);
  }

  /**
   * A device repeats its request, and each session passes it on again. To spare the disk, a repetition is saved only
   * after `ASKS_BACK_SAVE_MS`.
   */
  #keep(root: Store, request: ReturnRequest): void {
    const open = this.#openIn(root);
    const isRepeated = ({ key, atMs }: ReturnRequest): boolean =>
      equalBytes(key, request.key) && request.atMs - atMs < ASKS_BACK_SAVE_MS;
    if (open.some(isRepeated)) return;
    const ofOthers = open.filter(({ key }) => !isSamePerson(root.system, key, request.key));
    this.#inventory.putReturnRequests(root.id, [...ofOthers, request]);
  }

  #openIn(root: Store): ReturnRequest[] {
    return this.#inventory.returnRequests(root.id).filter((request) => this.#isOpen(root, request));
  }

  #isOpen({ system }: Store, request: ReturnRequest): boolean {
    const { key, grantCount } = request;
    // `grantCount` is how often the key had been given a role when it asked. A readmission adds one, so the request
    // stays answered even after another removal.
    const isUnanswered = system.isFormerMember(key) && grantCountOf(system, key) === grantCount;
    // The person may have come back without an admin, with a phrase that has stayed in the store.
    const isPersonBack = system.devicesOf(key).length > 0;
    return isUnanswered && !isPersonBack && this.#isRecent(request);
  }

  #isRecent({ atMs }: ReturnRequest): boolean {
    return this.#clock.now() - atMs < ASKS_BACK_MS;
  }
}
