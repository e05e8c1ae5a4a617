/** What the connected keepers have said about their quotas, and the warnings that follow. Service. */
import type { Files } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import {
  advice,
  coded,
  counted,
  equalBytes,
  reason,
  sizeText,
  type FileRef,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { sync } from "@lattice/proto";
import type { SessionExtension, SessionPort } from "@lattice/sync";
import { KeyKind } from "@lattice/systemstore";
import type { NodeFeature } from "../../../feature.ts";
import type { Membership } from "../../../stores/membership.ts";
import { revocationsIn } from "../../membership/members/revocations.ts";
import { confirms } from "../../copies/receipts/receipt-counts.ts";
import type { Receipts } from "../../copies/receipts/receipts.ts";

export interface QuotasOptions {
  readonly membership: Membership;
  readonly receipts: Receipts;
  readonly files?: Files | undefined;
}

interface NamedFile {
  readonly file: FileRef;
  readonly names: readonly Uint8Array[];
}

interface Heard {
  quota?: sync.Quota;
  /** The files of the session's store that the keeper has refused. */
  refused: readonly NamedFile[];
}

export class Quotas implements NodeFeature {
  readonly #options: QuotasOptions;
  readonly #heard = new Map<SessionPort, Heard>();

  constructor(options: QuotasOptions) {
    this.#options = options;
  }

  /** The last frames of a keeper's sessions about these stores. */
  of(stores: readonly Store[], keeper: PubKey): sync.Quota[] {
    return stores.flatMap((store) => this.#heardOf(store, keeper)?.quota ?? []);
  }

  isFull(stores: readonly Store[], keeper: PubKey): boolean {
    return this.of(stores, keeper).some(
      (quota) => quota.isRefusing || quota.usedBytes >= quota.quotaBytes || outageIn(quota) !== undefined,
    );
  }

  /** Undefined unless something other than the quota stops the keeper. */
  outageOf(stores: readonly Store[], keeper: PubKey): string | undefined {
    return this.of(stores, keeper).map(outageIn).find(Boolean);
  }

  noteUnfitFiles(store: Store, keeper: PubKey, files: readonly NamedFile[]): void {
    const heard = this.#heardOf(store, keeper);
    if (heard !== undefined) heard.refused = files;
  }

  /** The files that are too large for the space that is left on a keeper. */
  unfitFiles(store: Store): NamedFile[] {
    return [...this.#heard].flatMap(([session, { refused }]) =>
      session.store === store ? refused.filter(({ file }) => this.isForSize(store, session.peer, file)) : [],
    );
  }

  /** Whether a keeper that refuses a file does so for its size. From a reader, it refuses every new file. */
  isForSize(store: Store, keeper: PubKey, { size }: FileRef): boolean {
    const quota = this.#heardOf(store, keeper)?.quota;
    if (quota === undefined || outageIn(quota) !== undefined) return false;
    return store.roster.can(store.author, "write") || Number(size) > roomIn(quota);
  }

  /** A newcomer begins this session before it knows that the peer is a keeper. */
  extend(session: SessionPort): SessionExtension[] {
    if (cipherOf(session.store) === undefined || session.store.roster.can(session.peer, "read")) return [];
    const heard: Heard = { refused: [] };
    return [
      {
        flag: "quota",
        isIndependent: true,
        open: () => void this.#heard.set(session, heard),
        receive: {
          quota: (quota) => {
            const hasMoreRoom = roomIn(quota) > roomIn(heard.quota ?? quota);
            heard.quota = quota;
            if (hasMoreRoom && heard.refused.length > 0)
              this.#options.files?.wake(session.store, session.peer);
            this.#announceRemoval(session);
          },
        },
        get holdsBack() {
          return heard.quota?.isRefusing === true;
        },
        close: () => void this.#heard.delete(session),
      },
    ];
  }

  onMembersChanged(store: Store): void {
    for (const session of this.#heard.keys()) if (session.store === store) this.#announceRemoval(session);
  }

  warnings(store: Store, onlyKeeper?: PubKey): Reason[] {
    return [...this.#heard].flatMap(([session, { quota, refused }]) => {
      if (onlyKeeper !== undefined && !equalBytes(session.peer, onlyKeeper)) return [];
      if (session.store !== store || quota === undefined || (!quota.isRefusing && refused.length === 0))
        return [];
      const name = this.#options.membership.labelOf(store, session.peer);
      const outage = outageIn(quota);
      if (outage !== undefined)
        return [
          coded(
            "keeper-out-of-service",
            { keeper: name },
            `${name} takes no more writes, because ${outage}: tell its operator`,
          ),
        ];
      const unfit = refused.filter(({ file }) => this.isForSize(store, session.peer, file));
      if (!quota.isRefusing && unfit.length === 0) return [];
      const what = quota.isRefusing
        ? "takes no more writes, because its quota is full"
        : `has no room for ${counted(unfit.length, "file")}`;
      const mayErase = store.history.windowMs !== undefined && store.roster.can(store.author, "admin");
      const orErase = mayErase ? reason`, or ${advice("erase", "erase the past")} to free space` : "";
      const { usedBytes, quotaBytes } = quota;
      const text = reason`${name} ${what} (${sizeText(usedBytes)} of ${sizeText(quotaBytes)}): ask its operator for a larger token${orErase}`;
      if (!quota.isRefusing)
        return [coded("file-too-large", { file: "", sizeBytes: Number(unfit[0]!.file.size) }, text)];
      return [coded("quota-full", { keeper: name, usedBytes, quotaBytes }, text)];
    });
  }

  /** A keeper that is full takes the root up to a removal if it is told. */
  #announceRemoval(session: SessionPort): void {
    const { store, peer } = session;
    if (store.parent !== undefined || this.#heard.get(session)?.quota?.isRefusing !== true) return;
    const { local } = store.history;
    const receipt = this.#options.receipts.of(store, peer);
    const isLacked = ({ id, member }: { id: IntentionId; member: PubKey }): boolean =>
      store.system.kindOf(member) !== KeyKind.INVITE &&
      (receipt === undefined || !confirms(local, receipt, [local.get(id)!.intention]));
    if (revocationsIn(store.system).values().some(isLacked))
      session.send({ oneofKind: "quota", quota: sync.Quota.create({ hasRemoval: true }) });
  }

  #heardOf(store: Store, keeper: PubKey): Heard | undefined {
    return this.#heard.entries().find(([each]) => each.store === store && equalBytes(each.peer, keeper))?.[1];
  }
}

function outageIn({ isDiskFull, isSuspended }: sync.Quota): string | undefined {
  if (isSuspended === true) return "the customer is suspended";
  return isDiskFull === true ? "its disk is full" : undefined;
}

function roomIn(quota: sync.Quota): number {
  return outageIn(quota) === undefined ? quota.quotaBytes - quota.usedBytes : -Infinity;
}
