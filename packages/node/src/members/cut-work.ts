/** Tells a member that is back, or has a lower role, which of its own writes have lost their effect. */
import type { Store } from "@lattice/kernel";
import { counted, equalBytes, toHex, type Clock } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { CUT_WARNING_MS } from "../limits.ts";
import type { StoreCatalog } from "../store-catalog.ts";

interface Cut {
  /** See `Projection.cuts`. */
  readonly version: string;
  readonly count: number;
  readonly lastSeq: number;
}

export class CutWork {
  readonly #catalog: StoreCatalog;
  readonly #clock: Clock;
  readonly #cuts = new WeakMap<Store, Cut>();

  constructor({ catalog, clock }: { catalog: StoreCatalog; clock: Clock }) {
    this.#catalog = catalog;
    this.#clock = clock;
  }

  /** One line for each of the stores that has cut writes. With `isBrief`, only until the member has gone on writing there. */
  warnings(
    root: Store | undefined,
    stores: () => readonly Store[],
    { isBrief }: { isBrief: boolean },
  ): string[] {
    if (root === undefined || !this.#isRecent(root)) return [];
    return stores().flatMap((store) => {
      const { count, lastSeq } = this.#cutOf(store);
      if (count === 0 || (isBrief && store.replica.ownTip().seq > lastSeq + 1)) return [];
      const path = this.#catalog.pathOf(this.#catalog.entryOf(store)!);
      return `a revocation has cut ${counted(count, "write")} of this node in "${path}": "store history" lists what no longer counts, so that you can restore it or write it again; files stay for seven days`;
    });
  }

  /** Whether this node is a member whose role was revoked once, and has changed lately. */
  #isRecent({ system, log, author }: Store): boolean {
    if (!system.hasLevelOps() || system.roleNow(author) === Role.UNSPECIFIED) return false;
    if (system.standingOf(author)?.revocations.length === 0) return false;
    const heardMs = log.get(system.lastChangeOf(author)!.id)?.wallMs ?? 0;
    return this.#clock.now() - heardMs < CUT_WARNING_MS;
  }

  #cutOf(store: Store): Cut {
    const { log, author, replica } = store;
    const version = toHex(replica.projection.cuts() ?? new Uint8Array(0));
    const known = this.#cuts.get(store);
    if (known?.version === version) return known;
    const cut = { version, count: 0, lastSeq: 0 };
    for (const id of version === "" ? [] : replica.projection.cutIds()) {
      const intention = log.get(id)?.intention;
      if (intention === undefined || !equalBytes(intention.author, author)) continue;
      cut.count += 1;
      cut.lastSeq = Math.max(cut.lastSeq, intention.seq);
    }
    this.#cuts.set(store, cut);
    return cut;
  }
}
