/**
 * Tells admins that a former member asks to come back (people.md §5).
 *
 * An invite often cannot let a former member in again, because an admin must decide that. When this node refuses a join
 * for that reason, it notes the request here. If the node is an admin, its findings then advise a readmission. The
 * requests are kept only in memory, one for each person. One shows until it is answered, or for `ASKS_BACK_MS`.
 */
import type { Store } from "@lattice/kernel";
import { advice, bytesKey, coded, reason, toHex, type Clock, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { ASKS_BACK_MS } from "../../../limits.ts";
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
  /** The inner maps are by the `bytesKey` of a person. */
  readonly #requestsByRoot = new WeakMap<Store, Map<string, Request>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(root: Store, key: PubKey): void {
    const { system } = root;
    const requests = this.#requestsByRoot.get(root) ?? new Map<string, Request>();
    const request = { key, atMs: this.#clock.now(), grantCount: grantCountOf(system, key) };
    requests.set(bytesKey(system.personOf(key)), request);
    this.#requestsByRoot.set(root, requests);
  }

  findings(root: Store): Reason[] {
    const requests = this.#requestsByRoot.get(root);
    if (requests === undefined || !root.roster.can(root.author, "admin")) return [];

    const open = [...requests.values()].filter((request) => this.#isOpen(root, request));
    return open.map(({ key }) => {
      const member = root.system.personName(key) || shortForm(key);
      // The text says "somebody", because a new device shows only a hash of its phrase's public key, which anybody can
      // copy.
      const text = reason`somebody asks to come back as the former member ${member}: if you agree, ${advice("readmit", "readmit it", toHex(key))}`;
      return coded("member-asks-back", { member }, text);
    });
  }

  #isOpen({ system }: Store, { key, atMs, grantCount }: Request): boolean {
    const isUnanswered = system.isFormerMember(key) && grantCountOf(system, key) === grantCount;
    // The person may have come back without an admin, with a phrase that has stayed in the store.
    const isPersonBack = system.devicesOf(key).length > 0;
    return isUnanswered && !isPersonBack && this.#clock.now() - atMs < ASKS_BACK_MS;
  }
}
