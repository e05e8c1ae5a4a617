/** Writes the content of one store into an empty one of the same type, in steps that let the node answer meanwhile. */
import { bytesKey, equalBytes, LatticeError, type Intention, type IntentionId } from "@lattice/model";
import { decodeOps, StepBudget, type Store, type Witnessed } from "@lattice/kernel";

export interface StateCopyOptions {
  /** Whether to read the whole state into memory first, so that later writes do not matter. */
  readonly readsAtOnce: boolean;
  readonly warn: (text: string) => void;
  readonly signal: AbortSignal | undefined;
}

/** The original has changed between two steps, so the copy would mix two states. */
export class StateChanged extends Error {}

/** Requires a type with `recreate`. Throws `StateChanged`, unless it reads at once. */
export async function copyState(from: Store, to: Store, options: StateCopyOptions): Promise<void> {
  const { readsAtOnce, warn, signal } = options;
  const payloads = from.type.recreate!(from.replica.projection.app, warn) as Iterable<object>;
  const [{ chainHash }, digest] = [from.log.head, from.digest()];
  const isUnchanged = (): boolean =>
    from.isOpen && equalBytes(from.log.head.chainHash, chainHash) && equalBytes(from.digest(), digest);
  const pacer = from.pacer(signal);
  const writing: Promise<unknown>[] = [];
  let budget = new StepBudget();
  try {
    for (const payload of readsAtOnce ? [...payloads] : payloads) {
      writing.push(to.submit(payload));
      // `submit` has already added the write to the log, unless it has failed.
      budget.spendOnRow(to.log.get(to.replica.ownTip().id)!.intention.body.length);
      if (!budget.isSpent) continue;
      await Promise.all(writing.splice(0));
      await pacer.pause();
      if (!readsAtOnce && !isUnchanged()) throw new StateChanged();
      budget = new StepBudget();
    }
  } finally {
    await Promise.all(writing);
  }
}

/** Copies in the order of ids, because that order decides which of several competing writes wins. */
export async function copyHistory(from: Store, to: Store, signal: AbortSignal | undefined): Promise<void> {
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
