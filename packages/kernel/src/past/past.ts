/**
 * Reads and restores the past of stores (docs/use/undo.md). Driver.
 *
 * The state at a time is the fold of the writes dated up to then, with today's verdicts. So a write that is cut today never
 * shows, and a late write can change the past.
 */
import { bytesKey, idTimestamp, LatticeError, type Hlc } from "@lattice/model";
import type { PastQuery, QueryContext, StoreMethod } from "@lattice/store";
import { toMessage } from "../base/to-message.ts";
import { assertMayCall } from "../driver/call-permission.ts";
import { stateOf } from "../driver/state.ts";
import type { Store } from "../driver/store.ts";
import { withArchivedState, type ArchivedState, type ArchiveFinder } from "./archived-state.ts";
import { isBeforeSnapshot, lastTimestampAt } from "./moment.ts";
import { findWrites } from "./named-writes.ts";
import { pastContext, withoutPresence } from "./past-context.ts";
import { assertRestorable, emptyReport, restoreFrom, runSteps, type RestoreReport } from "./restore.ts";
import { ScratchStates } from "./scratch-states.ts";

interface AtOptions {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly signal?: AbortSignal | undefined;
  /** For a store with a window. */
  readonly findArchive?: ArchiveFinder | undefined;
}

interface PastCall extends AtOptions {
  readonly method: StoreMethod;
  readonly request: object;
}

interface RestoreOptions extends AtOptions {
  readonly prefix: Uint8Array;
  readonly dryRun: boolean;
}

interface RevertOptions {
  /** Hashes, or ranges of them; see named-writes.ts. */
  readonly writes: readonly string[];
  readonly dryRun: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** One instance bounds the scratch states of all stores that it is used with. It needs no closing. */
export class Past {
  readonly #states = new ScratchStates();

  /** Runs a query on the state at a time. Throws `invalid-argument` for a command or a stream. */
  async query(store: Store, call: PastCall): Promise<object> {
    const { method, signal } = call;
    const { name, I, O } = method.info;
    if (method.kind !== "query")
      throw new LatticeError(
        "invalid-argument",
        `${name} is a ${method.kind}, and only queries can read the past: call it without a time`,
      );
    const until = await untilOf(store, call);
    assertMayCall(store.replica, method);
    const request = toMessage(I, call.request);
    const today = pacedContext(store, signal);
    if (isBeforeSnapshot(store.log, call.atMs)) {
      const run = async (state: ArchivedState): Promise<object> =>
        method.run(pastContext({ ...today, ...state }, state), request);
      return toMessage(O, await inArchive(store, call, run));
    }
    const reply =
      (await ifLatest(store, until, async () => method.run(withoutPresence(today), request))) ??
      (await answerDirectly(store, today, { name: method.info.localName, request, until })) ??
      (await this.#states.with({ store, until, signal }, async (read) =>
        method.run(pastContext(today, { read, until }), request),
      ));
    return toMessage(O, reply);
  }

  /** Writes what the store showed at a time again, as new writes. Throws `failed-precondition` if its type cannot. */
  async restore(store: Store, options: RestoreOptions): Promise<RestoreReport> {
    const { prefix, dryRun, signal } = options;
    assertRestorable(store);
    const until = await untilOf(store, options);
    store.gate.assert("write");
    const task = { prefix, dryRun, signal };
    if (isBeforeSnapshot(store.log, options.atMs))
      return await inArchive(store, options, ({ read }) => restoreFrom(store, { ...task, past: read }));
    if (until >= store.log.head.maxTimestamp)
      return await restoreFrom(store, { ...task, past: stateOf(store).tables });
    return await this.#states.with({ store, until, signal }, (past) => restoreFrom(store, { ...task, past }));
  }

  /** Takes some writes back with new ones. Throws `unimplemented` if the store's type cannot. */
  async revert(store: Store, { writes, dryRun, signal }: RevertOptions): Promise<RestoreReport> {
    const { type, past: use } = store.type;
    if (use?.revert === undefined)
      throw new LatticeError(
        "unimplemented",
        `a ${type} has no way to take writes back (past.revert): read the old data and write what you need`,
        { details: { type } },
      );
    await stateOf(store).parts.whenReadable({ signal });
    store.gate.assert("write");
    const ids = await findWrites(store, writes, signal);
    if (ids.length === 0) return emptyReport();
    const wanted = { store, until: idTimestamp(ids[0]!), without: new Set(ids.map(bytesKey)), signal };
    return await this.#states.with(wanted, (past) =>
      runSteps(store, {
        dryRun,
        signal,
        repetition: "reverting the same writes again",
        steps: (context) => {
          // `op` leaves out the writes that have no effect on the data, such as cut ones and changes of the members.
          const ops = ids
            .values()
            .map((id) => context.op(id))
            .filter((op) => op !== undefined);
          return use.revert!(context, { ops, past, dryRun });
        },
      }),
    );
  }
}

async function untilOf(store: Store, { atMs, signal }: AtOptions): Promise<Hlc> {
  const { whenReadable, clock } = stateOf(store).parts;
  await whenReadable({ signal });
  return lastTimestampAt(store.log, { atMs, nowMs: clock.now() });
}

function inArchive<T>(
  store: Store,
  { atMs, signal, findArchive }: AtOptions,
  use: (state: ArchivedState) => Promise<T>,
): Promise<T> {
  if (findArchive === undefined)
    throw new LatticeError("failed-precondition", "a checkpoint has replaced that time");
  return findArchive(atMs, (archive) => withArchivedState(store, { archive, atMs, signal }, use));
}

/** Its `pause` is cheap, and ends a query that was cancelled. */
function pacedContext(store: Store, signal: AbortSignal | undefined): QueryContext<unknown> {
  const { queryContext, whenReadable } = stateOf(store).parts;
  const pacer = store.pacer(signal);
  const pause = async (): Promise<void> => {
    await pacer.pause();
    await whenReadable({ signal });
  };
  return { ...queryContext, pause };
}

/** Today's state answers for a time after the last write. Returns undefined if there is a later one, before or after `run`. */
async function ifLatest({ log }: Store, until: Hlc, run: () => Promise<object>): Promise<object | undefined> {
  const isLatest = (): boolean => until >= log.head.maxTimestamp;
  if (!isLatest()) return undefined;
  const reply = await run().catch((error: unknown) => (isLatest() ? Promise.reject(error) : undefined));
  return isLatest() ? reply : undefined;
}

/** Returns undefined if the query needs a replay. It also does if verdicts have changed during a pause. */
async function answerDirectly(
  { type, replica: { projection } }: Store,
  today: QueryContext<unknown>,
  query: PastQuery,
): Promise<object | undefined> {
  const { restartCount } = projection;
  const reply = await type.past?.answer?.(today, query);
  return projection.restartCount === restartCount ? reply : undefined;
}
