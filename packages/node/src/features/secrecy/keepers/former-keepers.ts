/**
 * Remembers the keepers that one root has lost, by a removal or by a revocation that has cut their op.
 *
 * Each still gets a session about the root until it has synced once. Otherwise members that meet only there would never hear of it.
 */
import type { Store } from "@lattice/kernel";
import { fromHex, toHex, type Clock, type PubKey } from "@lattice/model";
import type { Logged } from "../../../error-log.ts";
import { FORMER_KEEPER_MS } from "../../../limits.ts";
import { keeperKey, type Inventory } from "../../../stores/inventory.ts";
import type { KeeperList, NamedKeeper } from "../../../stores/keeper-list.ts";

export interface FormerKeepersOptions {
  readonly clock: Clock;
  readonly inventory: Inventory;
  readonly logged: Logged;
}

/** By the keeper's identity in hex. A present keeper has neither field. */
type Known = Record<string, { sinceMs?: number; isTold?: boolean }>;

export class FormerKeepers {
  readonly #options: FormerKeepersOptions;
  readonly #list: KeeperList;
  readonly #setting: string;
  readonly #known: Known;
  #reviewed: readonly NamedKeeper[] | undefined;

  /** A newcomer may have joined through a keeper that it never sees in the list. */
  constructor(
    root: Store,
    { list, contact }: { list: KeeperList; contact: PubKey | undefined },
    options: FormerKeepersOptions,
  ) {
    this.#options = options;
    this.#list = list;
    this.#setting = keeperKey(root.id);
    const isNew = contact !== undefined && !root.roster.wasAdmitted(root.author);
    this.#known = {
      ...(isNew && { [toHex(contact)]: {} }),
      ...parsed(options.inventory.setting(this.#setting)),
    };
  }

  /** Those that have gone lately. */
  recent(): { identity: PubKey; isTold: boolean }[] {
    this.review();
    const nowMs = this.#options.clock.now();
    return Object.entries(this.#known).flatMap(([hex, { sinceMs, isTold = false }]) =>
      sinceMs !== undefined && Math.abs(nowMs - sinceMs) < FORMER_KEEPER_MS
        ? { identity: fromHex(hex) as PubKey, isTold }
        : [],
    );
  }

  /** To be called when a peer has the same root as this node. Returns whether it is a former keeper that has only now heard of its removal. */
  noteSame(peer: PubKey): boolean {
    this.review();
    const known = this.#known[toHex(peer)];
    if (known?.sinceMs === undefined || known.isTold === true) return false;
    known.isTold = true;
    this.#save();
    return true;
  }

  /** To be called whenever the present keepers are read. Otherwise one could come and go unnoticed. */
  review(): void {
    const present = this.#list.present();
    if (present === this.#reviewed) return;
    this.#reviewed = present;
    const before = JSON.stringify(this.#known);
    for (const [hex, known] of Object.entries(this.#known))
      if (this.#list.isFormer(fromHex(hex) as PubKey)) known.sinceMs ??= this.#options.clock.now();
    for (const { identity } of present) this.#known[toHex(identity)] = {};
    if (JSON.stringify(this.#known) !== before) this.#save();
  }

  #save(): void {
    const { inventory, logged } = this.#options;
    inventory
      .putSetting(this.#setting, JSON.stringify(this.#known))
      .catch(logged("save the keepers of a store"));
  }
}

function parsed(text = "{}"): Known {
  try {
    return JSON.parse(text) as Known;
  } catch {
    // Other members tell the keeper.
    return {};
  }
}
