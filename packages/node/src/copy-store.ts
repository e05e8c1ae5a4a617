/**
 * Copies the content of a store into a new one, as new writes of this node. Service.
 *
 * This replaces stores with wrong timestamps. If a store was created with a clock far ahead, others cannot
 * see it until that time comes. If such a write was sent, all later writes wait for the same time. Neither
 * can be corrected in place, because others already know the store's id and history.
 */
import { bytesKey, equalBytes, LatticeError, type Intention, type IntentionId } from "@lattice/model";
import { decodeOps, StepBudget, type Store, type Witnessed } from "@lattice/kernel";
import { RECREATE_STEP_COUNT } from "./limits.ts";

export interface CopyOptions {
  /** Creates a store of that type; a root store if `parent` is undefined. */
  readonly create: (options: { name: string; type: string; parent: Store | undefined }) => Promise<Store>;
  /** Returns the stores directly below a store, with their names. Throws if one of them is not open. */
  readonly childrenOf: (store: Store) => readonly { name: string; store: Store }[];
  readonly copyFiles?: (from: Store, to: Store) => Promise<void> | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Sets the name of the new store last, so a copy without a name is incomplete. */
export async function copyStore(from: Store, name: string, options: CopyOptions): Promise<Store> {
  assertCopyable(from, options);
  const to = await options.create({ name: "", type: from.type.type, parent: undefined });
  await copyAll(from, to, options);
  await to.submitSystem({ oneofKind: "setName", setName: { name } });
  return to;
}

async function copyAll(from: Store, to: Store, options: CopyOptions): Promise<void> {
  assertComplete(from);
  await (from.type.recreate === undefined ? copyWrites : recreateState)(from, to, options.signal);
  await options.copyFiles?.(from, to);
  for (const { name, store } of options.childrenOf(from)) {
    const child = await options.create({ name, type: store.type.type, parent: to });
    await copyAll(store, child, options);
  }
}

async function recreateState(from: Store, to: Store, signal: AbortSignal | undefined): Promise<void> {
  // The state may change during a pause.
  const payloads = [...from.type.recreate!(from.replica.projection.app)] as object[];
  const pacer = from.pacer(signal);
  for (let at = 0; at < payloads.length; at += RECREATE_STEP_COUNT) {
    await Promise.all(payloads.slice(at, at + RECREATE_STEP_COUNT).map((payload) => to.submit(payload)));
    await pacer.pause();
  }
}

/** Copies in the order of ids, because that order decides which of several competing writes wins. */
async function copyWrites(from: Store, to: Store, signal: AbortSignal | undefined): Promise<void> {
  const newIds = new Map<string, IntentionId>();
  const newIdOf = (id: Uint8Array) => newIds.get(bytesKey(id)) ?? id;
  const pacer = from.pacer(signal);
  const { wseq: lastWseq, chainHash } = from.log.head;
  for (let step = nextStep(from); step.length > 0; step = nextStep(from, step.at(-1)!.intention.id)) {
    const writing: Promise<unknown>[] = [];
    for (const { wseq, intention } of step) {
      const payload = wseq <= lastWseq ? payloadOf(from, intention) : undefined;
      if (payload === undefined) continue;
      writing.push(to.submit(from.type.replaceIds?.(payload, newIdOf) ?? payload));
      // `submit` has already added the write to the log, and resolves when it is on disk.
      newIds.set(bytesKey(intention.id), to.replica.ownTip().id);
    }
    await Promise.all(writing);
    await pacer.pause();
    // Redated writes have other ids, so the walk could miss them.
    if (from.log.head.wseq < lastWseq || !equalBytes(from.log.chainHashAt(lastWseq), chainHash))
      throw new LatticeError(
        "unavailable",
        "writes were redated or taken back during the copy: copy the store again",
      );
  }
}

function nextStep({ log }: Store, after?: IntentionId): Witnessed[] {
  const budget = new StepBudget();
  const step: Witnessed[] = [];
  for (const id of log.ids(after)) {
    if (after !== undefined && equalBytes(id, after)) continue;
    const record = log.get(id)!;
    step.push(record);
    budget.spendOnRow(record.intention.body.length);
    if (budget.isSpent) break;
  }
  return step;
}

/** Returns undefined if the op is not of the store's type or has no effect. */
function payloadOf({ replica, system, type }: Store, intention: Intention): object | undefined {
  const { id } = intention;
  const op = decodeOps(intention)?.op;
  if (op?.oneofKind !== "app" || op.app.schema > type.schema) return undefined;
  const isVoid = system.voidReason(id) !== undefined || replica.projection.poisonReason(id) !== undefined;
  const message = type.payloadOf?.(op.app.schema) ?? type.payload;
  // A field that this schema ignores must not get a meaning in the copy.
  return isVoid ? undefined : message.fromBinary(op.app.payload, { readUnknownField: false });
}

function assertCopyable(from: Store, options: CopyOptions): void {
  const { type, tracksSeen, recreate } = from.type;
  if (tracksSeen === true && recreate === undefined)
    throw new LatticeError("unimplemented", `a ${type} cannot be copied: its type must define recreate`);
  for (const { store } of options.childrenOf(from)) assertCopyable(store, options);
}

function assertComplete({ isRebuilding, replica }: Store): void {
  if (isRebuilding)
    throw new LatticeError("unavailable", "the state of the store is being rebuilt: try again soon");
  const { paused } = replica.projection;
  if (paused !== "") throw new LatticeError("unsupported-schema", paused);
}
