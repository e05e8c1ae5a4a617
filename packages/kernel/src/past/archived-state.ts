/**
 * Replays an archive into a scratch state, for a time before the snapshot that the log begins at. Driver.
 *
 * It shows the past as this node knew it at the switch: later cuts and late writes are not in the archive.
 */
import { hlcFromMs, type Hlc, type IntentionId } from "@lattice/model";
import { MemoryStorage, type Storage } from "@lattice/storage";
import type { Op, QueryContext } from "@lattice/store";
import { stateTables } from "../base/tables.ts";
import type { Store } from "../driver/store.ts";
import { WitnessLog } from "../log/log.ts";
import { decodeOps } from "../state/decode-ops.ts";
import { decodeOp } from "../state/payload.ts";
import { PoisonReason } from "../state/poison-reasons.ts";
import { Projection } from "../state/projection.ts";
import { upTo } from "./replay.ts";

/** Calls `use` with the archive that has the state at a time. Throws if there is none. */
export type ArchiveFinder = <T>(atMs: number, use: (archive: Storage) => Promise<T>) => Promise<T>;

export interface ArchivedState extends Pick<QueryContext<unknown>, "read" | "op" | "cutOp"> {
  readonly until: Hlc;
}

export async function withArchivedState<T>(
  store: Store,
  { archive, atMs, signal }: { archive: Storage; atMs: number; signal?: AbortSignal | undefined },
  use: (state: ArchivedState) => Promise<T>,
): Promise<T> {
  const { type, outerRoles: roles, place } = store;
  const log = new WitnessLog(archive);
  const tables = stateTables(type);
  const until = (hlcFromMs(atMs + 1) - 1n) as Hlc;
  const draft = place?.openDraftState?.(tables);
  try {
    const storage = draft?.storage ?? new MemoryStorage({ tables });
    using projection = new Projection({ storage, log, type: upTo(type, until), roles });
    for (const pacer = store.pacer(signal); projection.isBehind; await pacer.pause()) {
      projection.step();
      await storage.flush();
    }
    const opWith = (id: IntentionId, reason?: string): Op<unknown> | undefined => {
      const intention = log.get(id)?.intention;
      const op = intention && projection.poisonReason(id) === reason ? decodeOps(intention)?.op : undefined;
      return op?.oneofKind === "app" ? decodeOp(type, intention!, op.app) : undefined;
    };
    return await use({
      read: projection.app,
      until,
      op: opWith,
      cutOp: (id) => opWith(id, PoisonReason.cut),
    });
  } finally {
    await draft?.discard();
  }
}
