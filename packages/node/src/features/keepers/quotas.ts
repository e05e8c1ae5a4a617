/** What the connected keepers have said about their quotas, and the warnings that follow. Service. */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { advice, counted, equalBytes, reason, sizeText, type PubKey, type Reason } from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { SessionExtension, SessionPort } from "@lattice/sync";
import type { NodeFeature } from "../../feature.ts";
import type { Membership } from "../../stores/membership.ts";

interface Heard {
  quota?: sync.Quota;
  /** The files of the session's store that the keeper has refused. */
  unfitCount: number;
}

export class Quotas implements NodeFeature {
  readonly #membership: Membership;
  readonly #heard = new Map<SessionPort, Heard>();

  constructor({ membership }: { readonly membership: Membership }) {
    this.#membership = membership;
  }

  /** The last frames of a keeper's sessions about these stores. */
  of(stores: readonly Store[], keeper: PubKey): sync.Quota[] {
    return stores.flatMap((store) => this.#heardOf(store, keeper)?.quota ?? []);
  }

  isFull(stores: readonly Store[], keeper: PubKey): boolean {
    return this.of(stores, keeper).some(
      ({ isRefusing, usedBytes, quotaBytes }) => isRefusing || usedBytes >= quotaBytes,
    );
  }

  noteUnfitFiles(store: Store, keeper: PubKey, count: number): void {
    const heard = this.#heardOf(store, keeper);
    if (heard !== undefined) heard.unfitCount = count;
  }

  /** A newcomer begins this session before it knows that the peer is a keeper. */
  extend(session: SessionPort): SessionExtension[] {
    if (cipherOf(session.store) === undefined || session.store.roster.can(session.peer, "read")) return [];
    const heard: Heard = { unfitCount: 0 };
    return [
      {
        flag: "quota",
        isIndependent: true,
        open: () => void this.#heard.set(session, heard),
        receive: { quota: (quota) => void (heard.quota = quota) },
        get holdsBack() {
          return heard.quota?.isRefusing === true;
        },
        close: () => void this.#heard.delete(session),
      },
    ];
  }

  warnings(store: Store): Reason[] {
    return [...this.#heard].flatMap(([session, { quota, unfitCount }]) => {
      if (session.store !== store || quota === undefined || (!quota.isRefusing && unfitCount === 0))
        return [];
      const name = this.#membership.labelOf(store, session.peer);
      const what = quota.isRefusing
        ? "takes no more writes, because its quota is full"
        : `has no room for ${counted(unfitCount, "file")}`;
      const mayErase = store.history.windowMs !== undefined && store.roster.can(store.author, "admin");
      const orErase = mayErase ? reason`, or ${advice("erase", "erase the past")} to free space` : "";
      return [
        reason`${name} ${what} (${sizeText(quota.usedBytes)} of ${sizeText(quota.quotaBytes)}): ask its operator for a larger token${orErase}`,
      ];
    });
  }

  #heardOf(store: Store, keeper: PubKey): Heard | undefined {
    return this.#heard.entries().find(([each]) => each.store === store && equalBytes(each.peer, keeper))?.[1];
  }
}
