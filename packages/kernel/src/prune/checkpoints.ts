/**
 * The checkpoints of one child store, as its root's log has them, and which of two a node should be on (pruning.md §4). Core.
 *
 * A later checkpoint is better, so rivals need no agreement. The exception protects erasures: a checkpoint that does not build on
 * the latest one would bring back what that one has erased.
 */
import { bytesKey, sha256Parts, type Hash, type IntentionId, type PubKey } from "@lattice/model";
import { checkpoint, weaver } from "@lattice/proto";
import { mayAdminister, roleOfSystemOp } from "@lattice/systemstore";
import { SYSTEM_OPS_TABLE } from "../base/tables.ts";
import type { Replica } from "../core/replica.ts";
import type { CheckpointRef } from "../log/snapshot.ts";
import { checkpointIn } from "./checkpoint-in.ts";

export interface Checkpoint extends CheckpointRef {
  /** The op in the root. */
  readonly id: IntentionId;
  readonly author: PubKey;
  /** Whether its author was an admin, and no revocation has cut it. */
  readonly counts: boolean;
  readonly isErasure: boolean;
  readonly repeats: readonly Uint8Array[];
  /** See `checkpoint.proto` for these two. */
  readonly replaces: readonly Uint8Array[];
  readonly isReturn: boolean;
  readonly basis: Checkpoint | undefined;
  /** From 1, in the order of the ids. */
  readonly position: number;
  /** The position of the latest erasure that counts, among this checkpoint and those it builds on; 0 if there is none. */
  readonly erasure: number;
}

export class Checkpoints {
  readonly #byName = new Map<string, Checkpoint>();

  /** Earliest first. */
  all(): Checkpoint[] {
    return [...this.#byName.values()];
  }

  get(name: Uint8Array | undefined): Checkpoint | undefined {
    return name && this.#byName.get(bytesKey(name));
  }

  /** Must be called in the order of the ids. */
  add(op: Pick<Checkpoint, "id" | "author" | "counts">, given: checkpoint.Checkpoint): void {
    const name = checkpointName(op.author, given);
    if (this.get(name) !== undefined) return;
    const { isErasure, repeats, replaces, isReturn } = given;
    const basis = this.get(given.basis);
    const position = this.#byName.size + 1;
    const erasure = isErasure && op.counts ? position : (basis?.erasure ?? 0);
    const snapshot = given.snapshot as Hash;
    this.#byName.set(bytesKey(name), {
      ...op,
      name,
      snapshot,
      isErasure,
      repeats,
      replaces,
      isReturn,
      basis,
      position,
      erasure,
    });
  }

  /** The erasures that count, but that a log which begins at this checkpoint does not reflect. */
  erasuresMissedBy(own: Checkpoint | undefined): Checkpoint[] {
    const line = lineOf(own);
    const reflected = new Set(line.flatMap(({ name, repeats }) => [name, ...repeats]).map(bytesKey));
    return this.all().filter(
      ({ name, isErasure, counts }) => isErasure && counts && !reflected.has(bytesKey(name)),
    );
  }
}

/** The checkpoint and those that it builds on, latest first. */
export function lineOf(own: Checkpoint | undefined): Checkpoint[] {
  const line: Checkpoint[] = [];
  for (let each = own; each !== undefined; each = each.basis) line.push(each);
  return line;
}

/** The names of the checkpoints that this one and those before it replace. */
export function replacedBy(own: Checkpoint | undefined): Uint8Array[] {
  return lineOf(own).flatMap(({ replaces }) => replaces);
}

/** Whether a node on `own` should switch to `other`. Undefined stands for a log that begins at its genesis. */
export function isBetter(other: Checkpoint, own: Checkpoint | undefined): boolean {
  return other.counts && (other.erasure - (own?.erasure ?? 0) || other.position - (own?.position ?? 0)) > 0;
}

/** Reads the checkpoints of all stores below a root, by the `bytesKey` of their genesis hashes. */
export function readCheckpoints({ system, projection }: Replica): Map<string, Checkpoints> {
  const byStore = new Map<string, Checkpoints>();
  for (const { id, author, op } of system.opsOf("unknown")) {
    const given = checkpointIn(op);
    const standing = given && system.standingOf(author);
    // Any writer can sign such an op. Only those of admins, present or former, are kept.
    if (given === undefined || standing === undefined || !mayAdminister(system.highestRole(author))) continue;
    const counts = mayAdminister(roleOfSystemOp(standing, projection.lineage.positionOf(id)));
    if (!byStore.has(bytesKey(given.store))) byStore.set(bytesKey(given.store), new Checkpoints());
    byStore.get(bytesKey(given.store))!.add({ id, author, counts }, given);
  }
  return byStore;
}

export function checkpointsIn({ replica }: { readonly replica: Replica }): Map<string, Checkpoints> {
  return readCheckpoints(replica);
}

/** Changes with the system ops of a root. Undefined while it does not know them all. */
export function systemVersion({
  replica: { projection },
}: {
  readonly replica: Replica;
}): string | undefined {
  if (projection.isSystemBehind) return undefined;
  return bytesKey(
    projection
      .tableSums()
      .find(({ table }) => table === SYSTEM_OPS_TABLE)!
      .sum.encode(),
  );
}

export function checkpointOp(given: checkpoint.Checkpoint): weaver.SystemOp {
  return {
    ...weaver.SystemOp.fromBinary(checkpoint.CheckpointOp.toBinary({ checkpoint: given })),
    schema: 1,
  };
}

export function checkpointName(author: PubKey, given: checkpoint.Checkpoint): Hash {
  return sha256Parts(author, checkpoint.Checkpoint.toBinary(given));
}
