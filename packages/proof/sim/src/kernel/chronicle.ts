/** Every write and checkpoint that anybody has signed, whether or not a store has taken it, with what it really builds on. */
import { decodeOps, PoisonReason, type Offered, type Store, type Tip } from "@lattice/kernel";
import { kvstoreV1 } from "@lattice/kvstore";
import { bytesKey, decodeIntention, type Intention } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isLevel } from "@lattice/systemstore";

/** Ids and keys are the strings of `bytesKey`, which sort like their bytes. */
export interface Write {
  /** Such as `device1.3#17`: the author, the sequence number and a serial number. Empty in the root. */
  readonly name: string;
  readonly id: string;
  readonly author: string;
  /** Undefined for the first in its author's chain. */
  readonly prev: Write | undefined;
  readonly intention: Intention;
  readonly signed: Offered;
  /** Undefined unless it is an op of the system. */
  readonly op: weaver.SystemOp["op"] | undefined;
  /** Undefined unless it is an op of the store type. */
  readonly payload: Uint8Array | undefined;
  /** What a payload in the child means to the holders of its key. Undefined for a forged one. */
  readonly change: kvstoreV1.KvWrite | undefined;
  /** The writes to the child that its author had. Empty for an attacker. */
  readonly seen: ReadonlySet<Write>;
  /** `isUnsound` if every site must reject it. A false citation has another author or number than its write. */
  lie?: { readonly isUnsound: boolean; readonly falseCitations: readonly Tip[] };
}

/** What only the author of a write to the child knows. */
export interface Inside {
  readonly author: { readonly name: string };
  readonly plain: Uint8Array | undefined;
  readonly seen?: ReadonlySet<Write>;
}

/** A write is unread if its payload does not open. */
export type Verdicts = Map<Write, "counts" | "cut" | "unread">;

export interface KnownCheckpoint {
  readonly label: string;
  readonly name: Uint8Array;
  /** Its op in the root. */
  readonly write: Write;
  readonly basis: KnownCheckpoint | undefined;
  /** The writes that its snapshot was made from. */
  readonly covered: Verdicts;
  /** The writes whose values it must remove from all files. Undefined unless it is an erasure. */
  readonly erased: readonly Write[] | undefined;
}

export class Chronicle {
  readonly #byId = new Map<string, Write>();
  /** Both are in the order in which the writes were signed. */
  readonly all: Write[] = [];
  readonly inChild: Write[] = [];
  readonly checkpoints = new Map<string, KnownCheckpoint>();
  /** Whether an admin has signed a snapshot with false rows. The model cannot tell what that has. */
  hasForgery = false;
  /** The cuts that devices have written while they lacked the first key. */
  readonly blindCuts: Write[] = [];
  /** Whether a joined span has covered a write that its snapshot was not made from. */
  hasHiddenFork = false;
  /** Whether the spans of two branches have overlapped. */
  hasOverlap = false;

  /** The model cannot tell what a liar has seen. */
  get hasLies(): boolean {
    return this.inChild.some(({ lie }) => lie !== undefined);
  }

  get(id: Uint8Array): Write | undefined {
    return this.#byId.get(bytesKey(id));
  }

  /** Without `inside`, a new write belongs to the root. */
  add(signed: Offered, inside?: Inside): Write {
    const read = readWrite(signed, inside?.plain);
    const { id, intention } = read;
    if (this.#byId.has(id)) return this.#byId.get(id)!;
    const name = inside ? `${inside.author.name}.${intention.seq}#${this.inChild.length}` : "";
    const write = { ...read, name, prev: this.get(intention.storePrev), seen: inside?.seen ?? new Set() };
    this.#byId.set(id, write);
    this.all.push(write);
    if (inside !== undefined) this.inChild.push(write);
    return write;
  }

  redate(write: Write, signed: Offered, plain: Uint8Array | undefined): void {
    this.#byId.delete(write.id);
    this.#byId.set(Object.assign(write, readWrite(signed, plain)).id, write);
  }

  checkpointOf({ history }: Store): KnownCheckpoint | undefined {
    return history.snapshot && this.checkpoints.get(bytesKey(history.snapshot.ref.name));
  }

  /** Without the genesis, in the order of their ids. */
  heldBy({ log }: Store): Write[] {
    return [...log.ids()].flatMap((id) => this.get(id) ?? []).sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  /** Without the genesis, in the order of their arrival. */
  logOf({ log }: Store): Write[] {
    const writes: Write[] = [];
    for (const id of log.ids()) if (log.wseqOf(id)! > 1) writes[log.wseqOf(id)! - 2] = this.get(id)!;
    return writes;
  }

  /** What the store should show the effects of: the writes behind its snapshot, and the first `count` in its log. */
  verdictsIn(store: Store, count = Infinity): Verdicts {
    const verdicts = new Map(this.checkpointOf(store)?.covered);
    for (const write of this.logOf(store).slice(0, count)) {
      const { id } = write.intention;
      const reason = store.replica.projection.poisonReason(id) ?? store.system.voidReason(id);
      const isUnread = reason === PoisonReason.locked || reason === PoisonReason.undecodable;
      verdicts.set(write, isUnread ? "unread" : reason ? "cut" : "counts");
    }
    return verdicts;
  }

  /** A liar's chain counts as forked. */
  hasForked(author: string): boolean {
    const own = this.inChild.filter((write) => write.author === author);
    return own.some(({ lie }) => lie) || new Set(own.map(({ intention }) => intention.seq)).size < own.length;
  }
}

/** The write and those before it in its author's chain. */
export function chainOf(write: Write | undefined): Write[] {
  return write === undefined ? [] : [write, ...chainOf(write.prev)];
}

export function lineOf(checkpoint: KnownCheckpoint | undefined): KnownCheckpoint[] {
  return checkpoint === undefined ? [] : [checkpoint, ...lineOf(checkpoint.basis)];
}

function readWrite(signed: Offered, plain: Uint8Array | undefined): Omit<Write, "name" | "prev" | "seen"> {
  const intention = decodeIntention(signed.body) as Intention;
  const op = decodeOps(intention)?.op;
  return {
    id: bytesKey(intention.id),
    author: bytesKey(intention.author),
    intention,
    signed,
    op: op?.oneofKind === "system" ? op.system.op : undefined,
    payload: op?.oneofKind === "app" && !isLevel(op.app.schema) ? op.app.payload : undefined,
    change: plain && kvstoreV1.KvOp.fromBinary(plain).writes[0],
  };
}
