/** Writes the content of one store into another of the same type, in steps that let the node answer meanwhile. */
import { assert, bytesKey, equalBytes, type Intention, type IntentionId } from "@lattice/model";
import { isJsonStoreType, type TeamCopy } from "@lattice/store";
import { cipherOf } from "../base/cipher.ts";
import { StepBudget } from "../base/step-budget.ts";
import { ownRole } from "../driver/call-permission.ts";
import { stateOf } from "../driver/state.ts";
import type { Store } from "../driver/store.ts";
import { decodeOps } from "../state/decode-ops.ts";
import { decodePayload, openPayload } from "../state/payload.ts";

/** Changes a payload on its way into the copy. */
export type Rewrite = (payload: object) => object;

interface CopyOptions {
  readonly signal: AbortSignal | undefined;
  readonly rewrite: Rewrite | undefined;
}

export interface StateCopyOptions extends CopyOptions {
  /** Whether to read the whole state into memory first, so that later writes do not matter. */
  readonly readsAtOnce: boolean;
  /** Adds only what the target lacks. That happens in one step, because a repetition would skip half a row. */
  readonly merges?: boolean;
  readonly relations?: string | undefined;
  readonly team?: TeamCopy | undefined;
  readonly warn: (text: string) => void;
}

/** The original has changed between two steps, so the copy would mix two states. */
export class StateChanged extends Error {}

/** Requires a type with `recreate`. Throws `StateChanged`, unless it reads at once. */
export async function copyState(from: Store, to: Store, options: StateCopyOptions): Promise<void> {
  const { readsAtOnce, merges, warn, signal, rewrite } = options;
  if (from.type.beforeRecreate !== undefined) await from.type.beforeRecreate();
  await whenKeyed(to);
  const state = stateOf(from);
  const payloads = from.type.recreate!(
    state.tables,
    warn,
    merges ? stateOf(to).tables : undefined,
    options.relations,
    options.team,
  ) as Iterable<object>;
  const { version } = from.history.local.summary();
  const digest = state.digest();
  const isUnchanged = (): boolean =>
    from.isOpen &&
    equalBytes(from.history.local.summary().version, version) &&
    equalBytes(state.digest(), digest);
  const pacer = from.pacer(signal);
  const written = to.history.local;
  const writing: Promise<unknown>[] = [];
  let budget = new StepBudget();
  try {
    for (const payload of readsAtOnce ? [...payloads] : payloads) {
      writing.push(submitRecreated(to, rewrite?.(payload) ?? payload));
      // `submit` has already added the write to the log, unless it has failed.
      budget.spendOnRow(written.get(written.ownTip().id)!.intention.body.length);
      if (!budget.isSpent || merges) continue;
      await Promise.all(writing.splice(0));
      await pacer.pause();
      await whenKeyed(to);
      if (!readsAtOnce && !isUnchanged()) throw new StateChanged();
      budget = new StepBudget();
    }
  } finally {
    await Promise.all(writing);
  }
}

/** The newest version of a JSON type may refuse data that an earlier one has accepted, so that one then writes it. */
function submitRecreated(to: Store, payload: object): Promise<unknown> {
  const { type, author, roster } = to;
  if (type.oldestSchema === undefined || !isJsonStoreType(type)) return to.submit(payload);
  const trial = { author, person: roster.person, role: ownRole(to), read: stateOf(to).tables };
  const accepted = type.json.acceptingVersion(trial, payload as { op: string });
  return accepted === undefined ? to.submit(payload) : to.submitCopy(accepted.payload, accepted.schema);
}

/** Copies in the order of ids, because that order decides which of several competing writes wins. */
export async function copyHistory(from: Store, to: Store, { signal, rewrite }: CopyOptions): Promise<void> {
  const newIds = new Map<string, IntentionId>();
  const newIdOf = (id: Uint8Array) => newIds.get(bytesKey(id)) ?? id;
  const pacer = from.pacer(signal);
  for (const step of from.history.local.inIdOrder()) {
    const writing: Promise<unknown>[] = [];
    await whenKeyed(to);
    for (const intention of step) {
      const original = payloadOf(from, intention);
      if (original === undefined) continue;
      const payload = rewrite?.(original) ?? original;
      const renamed = (from.type.replaceIds?.(payload, newIdOf) ?? payload) as object;
      writing.push(to.submitCopy(renamed, schemaOfWrite(intention)));
      // `submit` has already added the write to the log, and resolves when it is on disk.
      newIds.set(bytesKey(intention.id), to.history.local.ownTip().id);
    }
    await Promise.all(writing);
    await pacer.pause();
  }
}

/** Waits until an encrypted store has a key to write with. Without one, `submit` would not add its write to the log at once. */
export async function whenKeyed(store: Store): Promise<void> {
  let keying = cipherOf(store)?.whenReady();
  while (keying) {
    await keying;
    keying = cipherOf(store)?.whenReady();
  }
}

/** Requires a write for which `payloadOf` has a result. */
export function schemaOfWrite(intention: Intention): number {
  const op = decodeOps(intention)?.op;
  assert(op?.oneofKind === "app", "the write has an op of the store's type");
  return op.app.schema;
}

/** Returns undefined if the op is not of the store's type or has no effect. */
export function payloadOf({ state, system, type }: Store, intention: Intention): object | undefined {
  const { id } = intention;
  const op = decodeOps(intention)?.op;
  if (op?.oneofKind !== "app" || op.app.schema > type.schema) return undefined;
  const isVoid = system.voidReason(id) !== undefined || state?.poisonReason(id) !== undefined;
  // In the copy, an owner makes all writes, so one that was refused might count there.
  if (state?.isRefusedNow(id) === true) return undefined;
  const plain = isVoid ? undefined : openPayload(type, op.app, intention);
  // A field that this schema ignores must not get a meaning in the copy.
  return plain && decodePayload(type, plain, "drop");
}
