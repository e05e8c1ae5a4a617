/** Writes the content of a store into a new one, for a program whose store has no admin left. Driver. */
import { checkArguments, counted, LatticeError } from "@lattice/model";
import { assertCopyable, jsonContentOf, rejectedCountIn } from "../copy/copy-checks.ts";
import { copyHistory, copyState } from "../copy/copy-content.ts";
import type { Store } from "../driver/store.ts";
import { assertLogIsNotLost } from "./assert-log-is-not-lost.ts";
import { assertPlain } from "./assert-plain.ts";
import { directoryPlace, removeStoreIn } from "./directory-place.ts";
import { embeddingOf } from "./embedding.ts";
import { beginCopy, type OpenStoreOptions } from "./open-store-in-directory.ts";

/** Options of `recreateStore`. */
export interface RecreateOptions extends Pick<OpenStoreOptions<unknown>, "directory" | "signer"> {
  /** Whether to keep a new store that lacks something. Default: false. */
  readonly acceptIncomplete?: boolean | undefined;
  /** Ends the call with `cancelled`. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Makes a new store with the present content of this one, in a directory that has no store, and returns it open. It has
 * another id, and its author is its owner and only member. The original stays as it is, and needs no right. Throws
 * `failed-precondition`, and leaves no store, if the new one would lack something.
 */
export async function recreateStore<Client>(
  store: Store<Client>,
  options: RecreateOptions,
): Promise<Store<Client>> {
  checkArguments(
    "recreateStore",
    [store, options],
    [
      "the store: object",
      { directory: "string", signer: "object?", acceptIncomplete: "boolean?", signal: "signal?" },
    ],
  );
  embeddingOf("recreateStore", store);
  const { acceptIncomplete = false, signal, ...opening } = options;
  const { directory } = opening;
  await store.state?.rebuilt();
  assertCopyable(store);
  assertPlain(store, "copy");
  assertLogIsNotLost(directory);
  if (directoryPlace(directory).exists())
    throw new LatticeError("already-exists", `${directory} has a store already: choose a new directory`);
  const pending = beginCopy({ ...opening, type: store.type });
  const created = await pending.open();
  try {
    const [lack] = await fill(store, created, signal);
    if (lack !== undefined && !acceptIncomplete)
      throw new LatticeError(
        "failed-precondition",
        `the new store would be incomplete (${lack}): pass acceptIncomplete to make it anyway`,
      );
  } catch (error) {
    // The files are removed, so writes that fail do not matter.
    await created.close().catch(() => undefined);
    removeStoreIn(directory);
    pending.finish();
    throw LatticeError.from(error);
  }
  pending.finish();
  return created;
}

/** Returns what the new store lacks. */
async function fill(from: Store, to: Store, signal: AbortSignal | undefined): Promise<string[]> {
  const { type, state } = from;
  const lacks: string[] = [];
  const warn = (text: string): void => void lacks.push(text);
  // A new store may start in an earlier schema than the original has reached.
  const schema = Math.min(from.system.schemaNow(), type.schema);
  if (to.system.schemaNow() < schema) await to.raise({ schema });
  const before = jsonContentOf(from);
  if (type.recreate === undefined) await copyHistory(from, to, { signal, rewrite: undefined });
  else await copyState(from, to, { readsAtOnce: true, warn, signal, rewrite: undefined });

  const leftOut = type.notRecreated?.(state!.tables);
  if (leftOut !== undefined) warn(`it lacks ${leftOut}`);
  const rejectedCount = rejectedCountIn(to);
  if (rejectedCount > 0) warn(`its type has rejected ${counted(rejectedCount, "write")}`);
  else if (![before, jsonContentOf(from)].includes(jsonContentOf(to)))
    warn(`its value differs: ${type.type} needs a recreate that gives the same value for any author`);
  return lacks;
}
