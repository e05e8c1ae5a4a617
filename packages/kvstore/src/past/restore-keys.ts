/**
 * Gives keys the values of an earlier state again, with one write for each step.
 *
 * A key that had a conflict then gets the value that was shown. A key that has a conflict now is written even if it shows the
 * right value, unless it had the same conflict then.
 */
import { compareBytes, equalBytes } from "@lattice/model";
import type { CommandContext, RestoredItem, RestoreTask, StateRange, StateReader } from "@lattice/store";
import { checkKeyBound, writeBytes } from "../check-request.ts";
import { isSameContent, REMOVAL, type Content } from "../content.ts";
import type { KvOp } from "../gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS } from "../kv-op.ts";
import { HEAD_COUNT_MAX, RESTORE_STEP_BYTES_MAX, RESTORE_STEP_COUNT_MAX } from "../limits.ts";
import { prefixRange, stateRange } from "../pagination.ts";
import { isConflicted, readHeads, readRegister, type Register } from "../registers/read-registers.ts";
import { readRegisters, type RegisterReader } from "../registers/register-tables.ts";
import { headsOf, replace, submit } from "../submit-writes.ts";

type Context = CommandContext<KvOp>;

interface Planned extends RestoredItem {
  readonly content: Content;
}

interface Step {
  readonly planned: readonly Planned[];
  /** The last key that the step has compared; undefined after the last step. */
  readonly cursor: Uint8Array | undefined;
}

export async function* restoreKeys(context: Context, task: RestoreTask): AsyncIterable<RestoredItem[]> {
  checkKeyBound("prefix", task.prefix);
  for (let cursor: Uint8Array | undefined = new Uint8Array(); cursor !== undefined;) {
    const step = planStep(context, task, cursor);
    const items: Planned[] = [];
    for (const item of step.planned) items.push(needsFile(item) ? await withFile(context, item) : item);
    // Others may have written during the transfer of a file, so the heads are read only now.
    const writes = items
      .filter(({ action }) => !task.dryRun && action !== "unchanged" && action !== "missing-file")
      .map(({ subject, content }) => replace(subject, headsOf(context, subject), content));
    await submit(context, writes);
    yield items.map(({ subject, action, hadConflict = false }) => ({ subject, action, hadConflict }));
    cursor = step.cursor;
  }
}

function planStep(context: Context, { past, prefix }: RestoreTask, after: Uint8Array): Step {
  const planned: Planned[] = [];
  let cursor = after;
  let count = 0;
  let bytes = 0;
  const range = stateRange(prefixRange(prefix, after));
  const earlier = readRegisters(past, KEYS);
  const today = readRegisters(context.read, KEYS);
  for (const key of range ? keysOfBoth(earlier, today, range) : []) {
    const before = readRegister(earlier, key);
    const now = readRegister(today, key);
    const content = before?.shown ?? REMOVAL;
    const isSame =
      isSameContent(content, now?.shown ?? REMOVAL) &&
      (!isConflicted(now) || hasSameHeads(key, [past, context.read]));
    bytes += writeBytes(replace(key, isSame ? [] : headsOf(context, key), content));
    if (count === RESTORE_STEP_COUNT_MAX || (count > 0 && bytes > RESTORE_STEP_BYTES_MAX))
      return { planned, cursor };
    cursor = key;
    count = count + 1;
    if (isSame && content.value === undefined) continue;
    const action = isSame ? "unchanged" : actionOf(content, now);
    planned.push({ subject: key, action, content, hadConflict: isConflicted(before) });
  }
  return { planned, cursor: undefined };
}

/** In order. Neither state has them all: a snapshot drops the rows of deleted keys. A step needs one key more than it takes. */
function keysOfBoth(a: RegisterReader, b: RegisterReader, range: StateRange): Uint8Array[] {
  const limit = RESTORE_STEP_COUNT_MAX + 1;
  return [a, b]
    .flatMap(({ rows }) => Array.from(rows.range({ ...range, limit }), ([key]) => key))
    .sort(compareBytes)
    .filter((key, at, keys) => at === 0 || !equalBytes(key, keys[at - 1]!));
}

function hasSameHeads(key: Uint8Array, states: readonly [StateReader, StateReader]): boolean {
  const [a, b] = states.map((read) => readHeads(readRegisters(read, KEYS), key, HEAD_COUNT_MAX));
  return a!.length === b!.length && a!.every(({ id }, at) => equalBytes(id, b![at]!.id));
}

export function actionOf(content: Content, now: Register | undefined): RestoredItem["action"] {
  if (content.value === undefined) return "deleted";
  return now?.shown.value === undefined ? "added" : "changed";
}

function needsFile({ action, content }: Planned): boolean {
  return action !== "unchanged" && content.file !== undefined;
}

/** History keeps only the reference to a file, so its content may be gone. */
async function withFile(context: Context, item: Planned): Promise<Planned> {
  const isHeld = await context.holdFile?.(item.content.file!);
  return isHeld === true ? item : { ...item, action: "missing-file" };
}
