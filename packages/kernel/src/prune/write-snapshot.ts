/**
 * Computes the snapshot for a new checkpoint, while the store answers (pruning.md §3). Driver.
 *
 * The open state also has the writes of the window. So this projects a second one, from the old snapshot and the covered writes.
 */
import { encodeFileRef, equalBytes, LatticeError, sha256, u64be, type Hash } from "@lattice/model";
import { checkpoint } from "@lattice/proto";
import { MemoryStorage, type Storage } from "@lattice/storage";
import { encodeMessage } from "../base/encode-message.ts";
import { PART_BYTES, SPANS_MAX } from "../base/limits.ts";
import type { Archives } from "../base/place.ts";
import { WitnessLog } from "../log/log.ts";
import { StepBudget } from "../base/step-budget.ts";
import { cipherOf } from "../base/cipher.ts";
import { isSecretPart, stateTables } from "../base/tables.ts";
import type { Store } from "../driver/store.ts";
import { Projection } from "../state/projection.ts";
import { compressPart } from "./compress-part.ts";
import { snapshotRows, type SnapshotRow } from "./snapshot-rows.ts";
import { copiedSnapshot, type SnapshotSource } from "./snapshot-source.ts";
import { withArchive } from "./switch-store.ts";

export interface WriteSnapshotOptions {
  /** See `coveredEnd`. */
  readonly lastWseq: number;
  readonly put: Parameters<SnapshotSource>[0];
  /** Spans that are kept for each author. Default: `SPANS_MAX`. */
  readonly spansMax?: number | undefined;
  /** Dates the list of files in the snapshot of an encrypted store. */
  readonly nowMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Resolves with the hash of the manifest. Throws `unavailable` if writes are redated or taken back meanwhile. */
export async function writeSnapshot(store: Store, options: WriteSnapshotOptions): Promise<Hash> {
  const { log, type, place } = store;
  const { lastWseq, put, spansMax = SPANS_MAX, nowMs, signal } = options;
  const endWseq = store.durableWseq;
  const chainHash = log.chainHashAt(endWseq);
  const pacer = store.pacer(signal);
  const pause = async (): Promise<void> => {
    await pacer.pause();
    if (!store.isOpen || log.head.wseq < endWseq || !equalBytes(log.chainHashAt(endWseq), chainHash))
      throw new LatticeError("unavailable", "the store has changed under its checkpoint: try again");
  };
  const draft = place?.openDraftState?.(stateTables(type));
  try {
    const state = draft?.storage ?? new MemoryStorage({ tables: stateTables(type) });
    const { tables, ...versions } = await project(store, { state, lastWseq, endWseq, pause });
    const isCompressed = versions.layout > (type.layout ?? 1);
    const parts = new Parts(put, { ...versions, ...(isCompressed && { isCompressed }) }, store);
    // Keepers free what the list lacks, so an incomplete state gives none.
    const isListed = cipherOf(store) !== undefined && nowMs !== undefined && store.state?.isComplete === true;
    const files = isListed ? [u64be(Math.floor(nowMs)), ...presentFiles(store)] : undefined;
    for (const row of snapshotRows({ log, lastWseq, state: tables, type, spansMax, files })) {
      if (row === undefined) await pause();
      else if (!parts.add(row)) await parts.beginWith(row);
    }
    return await parts.finish();
  } finally {
    await draft?.discard();
  }
}

/** Puts the snapshot of an archive unchanged, or an empty one if it has none. Resolves with the hash of the manifest. */
export function copyArchivedSnapshot(
  archives: Archives,
  name: number,
  { put, type }: Pick<WriteSnapshotOptions, "put"> & Pick<Store, "type">,
): Promise<Hash> {
  return withArchive(archives, name, async (archive) => {
    const { snapshot } = new WitnessLog(archive);
    if (snapshot === undefined) return await emptySnapshot({ put, type });
    return (await copiedSnapshot(snapshot.ref, (index) => snapshot.part(index))(put)).snapshot;
  });
}

/** Puts a snapshot that covers nothing. Resolves with the hash of the manifest. */
export function emptySnapshot({
  put,
  type,
}: Pick<WriteSnapshotOptions, "put"> & Pick<Store, "type">): Promise<Hash> {
  return new Parts(put, { schema: 1, layout: type.layout ?? 1 }).finish();
}

/** Undefined if the archive's snapshot has no such part. */
export function archivedPart(archive: Storage, index: number): Uint8Array | undefined {
  const { snapshot } = new WitnessLog(archive);
  return snapshot !== undefined && index < snapshot.partCount ? snapshot.part(index).slice() : undefined;
}

/** Folds the system ops of the whole log first, so that every cut counts. Returns the schema that the rows may need, and their layout. */
async function project(
  { log, type, outerRoles: roles, replica }: Store,
  options: { state: Storage; lastWseq: number; endWseq: number; pause: () => Promise<void> },
): Promise<{ schema: number; layout: number; tables: Projection["tables"] }> {
  const { state: storage, lastWseq, endWseq, pause } = options;
  // A snapshot would give the results of changed code to all members.
  if (replica.projection.code.isHolding) replica.gate.assert("read");
  const whole = new Projection({ storage, log, type, roles, lastWseq: endWseq });
  whole.advance(1);
  for (; whole.isSystemBehind; await pause()) whole.advance(0, new StepBudget());
  const covered = new Projection({ storage, log, type, roles, lastWseq });
  for (; covered.isBehind; await pause()) {
    covered.step();
    await storage.flush();
  }
  if (covered.missingSchema !== undefined)
    throw new LatticeError("failed-precondition", `this node cannot write a checkpoint: ${covered.paused}`);
  return {
    schema: Math.min(type.schema, covered.system.schemaNow()),
    layout: covered.layout,
    tables: covered.tables,
  };
}

function presentFiles({ type, replica }: Store): Uint8Array[] {
  return Array.from(type.files?.inState(replica.projection.app) ?? [], encodeFileRef);
}

type Format = Omit<checkpoint.Manifest, "parts">;

/** Cuts rows into parts, each of one table. */
class Parts {
  readonly #put: WriteSnapshotOptions["put"];
  readonly #format: Format;
  readonly #store: Store | undefined;
  readonly #entries: checkpoint.ManifestEntry[] = [];
  #open: checkpoint.SnapshotRows & { table: string; bytes: number } = {
    table: "",
    bytes: 0,
    keys: [],
    values: [],
  };

  constructor(put: WriteSnapshotOptions["put"], format: Format, store?: Store) {
    this.#put = put;
    this.#format = format;
    this.#store = store;
  }

  /** Returns false if the row belongs in a new part. */
  add([table, key, value]: SnapshotRow): boolean {
    const open = this.#open;
    open.bytes += key.length + value.length + 8;
    if (open.keys.length > 0 && (table !== open.table || open.bytes > PART_BYTES)) return false;
    open.table = table;
    open.keys.push(key);
    open.values.push(value);
    return true;
  }

  async beginWith(row: SnapshotRow): Promise<void> {
    await this.#end();
    this.add(row);
  }

  async finish(): Promise<Hash> {
    if (this.#open.keys.length > 0) await this.#end();
    const manifest = checkpoint.Manifest.toBinary({ ...this.#format, parts: this.#entries });
    await this.#put(0, manifest);
    return sha256(manifest);
  }

  async #end(): Promise<void> {
    const { table, keys, values } = this.#open;
    this.#open = { table: "", bytes: 0, keys: [], values: [] };
    const plain = encodeMessage(checkpoint.SnapshotRows, { keys, values });
    const rows = this.#format.isCompressed && isSecretPart(table) ? compressPart(plain) : plain;
    const cipher = this.#store && isSecretPart(table) ? cipherOf(this.#store) : undefined;
    const part = cipher
      ? await cipher.sealWhenReady(rows, { storeId: this.#store!.id, purpose: "snapshot" })
      : rows;
    await this.#put(this.#entries.push({ table, hash: sha256(part), size: part.length }), part);
  }
}
