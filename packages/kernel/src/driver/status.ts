/** The numbers and problems of one store at one moment, as plain data for the API, metrics, the doctor and pages. */
import { bytesKey, type RejectReason } from "@lattice/model";
import type { Replica } from "../core/replica.ts";
import type { Block } from "../gate/block.ts";

export interface StoreStatus {
  /** Intentions in the log, and how many of them this node wrote. */
  readonly intentionCount: number;
  readonly ownCount: number;
  /** How many intentions of the log are in the state. */
  readonly projectedCount: number;
  readonly floatingCount: number;
  readonly authorCount: number;
  readonly headCount: number;
  readonly forkCount: number;
  /** Intentions whose op has no effect, and how many of them a revocation has cut. */
  readonly poisonCount: number;
  readonly cutCount: number;
  /** Calls that wait for the next flush. */
  readonly waitingCount: number;
  /** Counts of rejected intentions since the store was opened. */
  readonly rejected: ReadonlyMap<RejectReason | "batch-rule", number>;
  readonly blocks: readonly Block[];
}

export function statusOf(
  { log, floating, projection, ownChain, gate }: Replica,
  driver: Pick<StoreStatus, "waitingCount" | "rejected">,
): StoreStatus {
  return {
    ...driver,
    intentionCount: log.head.wseq,
    ownCount: ownChain.tip().seq,
    projectedCount: projection.cursor.wseq,
    floatingCount: floating.count,
    authorCount: new Set(log.tips().map(({ author }) => bytesKey(author))).size,
    headCount: log.heads().length,
    forkCount: log.forkCount(),
    poisonCount: projection.poisonCount(),
    cutCount: projection.cutCount(),
    blocks: gate.blocks(),
  };
}
