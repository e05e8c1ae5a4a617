/** Tells a member what a revocation has cut: its own writes if it is back or has a lower role, and admissions if it is an admin. */
import type { Store } from "@lattice/kernel";
import { advice, counted, equalBytes, reason, toHex, type Clock, type Reason } from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import { CUT_WARNING_MS } from "../../limits.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import type { Finding, NodeFeature } from "../../feature.ts";
import type { Membership } from "../../stores/membership.ts";

interface CutSummary {
  /** See `State.cutWrites`. */
  readonly version: string;
  readonly count: number;
  readonly lastSeq: number;
}

export class CutWork implements NodeFeature {
  readonly #catalog: StoreCatalog;
  readonly #clock: Clock;
  readonly #membership: Membership;
  readonly #cuts = new WeakMap<Store, CutSummary>();

  constructor({
    catalog,
    clock,
    membership,
  }: {
    catalog: StoreCatalog;
    clock: Clock;
    membership: Membership;
  }) {
    this.#catalog = catalog;
    this.#clock = clock;
    this.#membership = membership;
  }

  findings(root: Store): Finding[] {
    if (root.parent !== undefined) return [];
    const lines = [...this.#cutAdmissionsOf(root), ...this.#cutWritesOf(root, { isBrief: false })];
    return lines.map((line) => ({ reason: line }));
  }

  warnings(store: Store): Reason[] {
    return this.#cutWritesOf(store, { isBrief: true });
  }

  /**
   * Warns of members that have lost their role because a revocation cut their admission. They may be innocent, so an
   * admin should readmit or revoke them.
   */
  #cutAdmissionsOf(store: Store): Reason[] {
    const { system } = store;
    if (!store.roster.can(store.author, "admin")) return [];
    return system.formerMembers().flatMap(({ key }) => {
      const { kind, by } = system.lastChangeOf(key)!;
      if (kind !== "cut" || system.standingOf(key)!.revocations.length > 0) return [];
      const [name, admin] = [this.#membership.labelOf(store, key), this.#membership.labelOf(store, by)];
      if (system.kindOf(by) === KeyKind.INVITE)
        return reason`${name} has joined with an invite that was used or closed: ${advice("readmit-or-revoke", "readmit or revoke it")}`;
      return reason`${admin} admitted ${name} after its own role was revoked: ${advice("readmit-or-revoke", "readmit or revoke it")}`;
    });
  }

  /** One line for each store from `top` down that has cut writes. With `isBrief`, only until the member has gone on writing there. */
  #cutWritesOf(top: Store, { isBrief }: { isBrief: boolean }): Reason[] {
    const root = this.#catalog.rootOf(top)?.store;
    if (root === undefined || !this.#isRecent(root)) return [];
    return [top, ...this.#catalog.below(top)].flatMap((store) => {
      const { count, lastSeq } = this.#cutOf(store);
      if (count === 0 || (isBrief && store.history.local.ownTip().seq > lastSeq + 1)) return [];
      const path = this.#catalog.pathOf(this.#catalog.entryOf(store)!);
      return reason`a revocation has cut ${counted(count, "write")} of this node in "${path}": ${advice("show-history", "the history")} lists what no longer counts, so that you can restore it or write it again; files stay for seven days`;
    });
  }

  /** Whether this node is a member whose role was revoked once, and has changed lately. */
  #isRecent({ system, roster, history, author }: Store): boolean {
    if (!system.hasLevelOps() || !roster.can(author, "read")) return false;
    if (system.standingOf(author)?.revocations.length === 0) return false;
    const heardMs = history.local.get(system.lastChangeOf(author)!.id)?.wallMs ?? 0;
    return this.#clock.now() - heardMs < CUT_WARNING_MS;
  }

  #cutOf(store: Store): CutSummary {
    const { history, author, state } = store;
    const writes = state?.cutWrites();
    const version = writes === undefined ? "" : toHex(writes.version);
    const known = this.#cuts.get(store);
    if (known?.version === version) return known;
    const cut = { version, count: 0, lastSeq: 0 };
    for (const id of writes?.ids() ?? []) {
      const intention = history.local.get(id)?.intention;
      if (intention === undefined || !equalBytes(intention.author, author)) continue;
      cut.count += 1;
      cut.lastSeq = Math.max(cut.lastSeq, intention.seq);
    }
    this.#cuts.set(store, cut);
    return cut;
  }
}
