/** The model of a pruned store: every write and checkpoint that was made, with what it really had before it. */
import { bytesKey, hlcToMs, idTimestamp, type Intention, type IntentionId } from "@lattice/model";
import { decodeOps, type Store } from "@lattice/kernel";
import { kvstoreV1 } from "@lattice/kvstore";
import { isLevel } from "@lattice/systemstore";

export interface Write {
  /** Such as `ann3#17`: the author, the sequence number and a serial number. */
  readonly label: string;
  readonly author: string;
  intention: Intention;
  /** Undefined for a merge or an op of the system. */
  change: kvstoreV1.KvWrite | undefined;
  /** What its author had. Empty for a liar. */
  readonly seen: ReadonlySet<Write>;
}

/** Writes, each with whether it has no effect. */
export type Verdicts = Map<Write, boolean>;

export interface KnownCheckpoint {
  readonly label: string;
  readonly name: Uint8Array;
  /** Its op in the root. */
  readonly id: IntentionId;
  readonly author: string;
  readonly byAdmin: boolean;
  readonly basis: KnownCheckpoint | undefined;
  /** The writes that its snapshot was made from. */
  readonly covered: ReadonlyMap<Write, boolean>;
  /** The values that it must remove from all files. Undefined unless it is an erasure. */
  readonly erased: readonly Uint8Array[] | undefined;
}

export interface KnownRevocation {
  readonly id: IntentionId;
  readonly member: string;
  readonly sinceMs: number | undefined;
  /** The checkpoints that the revoker's root had. */
  readonly known: ReadonlySet<KnownCheckpoint>;
}

export class Chronicle {
  readonly #writes = new Map<string, Write>();
  readonly checkpoints = new Map<string, KnownCheckpoint>();
  readonly revocations: KnownRevocation[] = [];

  writes(): Write[] {
    return [...this.#writes.values()];
  }

  get(id: Uint8Array): Write | undefined {
    return this.#writes.get(bytesKey(id));
  }

  add(author: string, intention: Intention, seen: ReadonlySet<Write>): Write {
    const label = `${author}${intention.seq}#${this.#writes.size}`;
    const write = this.get(intention.id) ?? { label, author, intention, seen, change: changeOf(intention) };
    this.#writes.set(bytesKey(intention.id), write);
    return write;
  }

  redate(write: Write, intention: Intention): void {
    this.#writes.delete(bytesKey(write.intention.id));
    this.#writes.set(
      bytesKey(intention.id),
      Object.assign(write, { intention, change: changeOf(intention) }),
    );
  }

  checkpointOf({ history }: Store): KnownCheckpoint | undefined {
    return history.snapshot && this.checkpoints.get(bytesKey(history.snapshot.ref.name));
  }

  /** The writes in the log, in its order. */
  logOf({ log }: Store): Write[] {
    const writes: Write[] = [];
    for (const id of log.ids()) if (log.wseqOf(id)! > 1) writes[log.wseqOf(id)! - 2] = this.get(id)!;
    return writes;
  }

  /** What the store should show the effects of: the writes behind its snapshot, and those in its log. */
  verdictsIn(store: Store, count = Infinity): Verdicts {
    const verdicts = new Map(this.checkpointOf(store)?.covered);
    for (const write of this.logOf(store).slice(0, count)) {
      const { id } = write.intention;
      verdicts.set(write, Boolean(store.replica.projection.poisonReason(id) ?? store.system.voidReason(id)));
    }
    return verdicts;
  }

  /** Whether the checkpoint counts by what this root has. Only the owner revokes admins, so each revocation counts. */
  counts(checkpoint: KnownCheckpoint, root: Store): boolean {
    const isCutBy = ({ id, member, sinceMs = Infinity, known }: KnownRevocation): boolean =>
      member === checkpoint.author &&
      root.log.has(id) &&
      !(known.has(checkpoint) && hlcToMs(idTimestamp(checkpoint.id)) < sinceMs);
    return checkpoint.byAdmin && !this.revocations.some(isCutBy);
  }

  hasForked(author: string): boolean {
    const seqs = this.writes().flatMap((write) => (write.author === author ? write.intention.seq : []));
    return new Set(seqs).size < seqs.length;
  }

  /** The write and those before it in its author's chain. */
  chainOf(write: Write): Write[] {
    const prev = this.get(write.intention.storePrev);
    return [write, ...(prev === undefined ? [] : this.chainOf(prev))];
  }
}

export function lineOf(checkpoint: KnownCheckpoint | undefined): KnownCheckpoint[] {
  return checkpoint === undefined ? [] : [checkpoint, ...lineOf(checkpoint.basis)];
}

export function labelsOf(writes: Iterable<Write>): string {
  return Array.from(writes, ({ label }) => label).join(" ");
}

function changeOf(intention: Intention): kvstoreV1.KvWrite | undefined {
  const op = decodeOps(intention)?.op;
  if (op?.oneofKind !== "app" || isLevel(op.app.schema)) return undefined;
  return kvstoreV1.KvOp.fromBinary(op.app.payload).writes[0];
}
