/**
 * Verifies signed exports (.lattice) before an import or its dry run, and finds an order for them. An
 * incremental export builds on earlier ones, and a child store needs its parent, but the user may name the
 * files in any order.
 */
import { formatStoreId, LatticeError, sha256, storeIdOf } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../../line/context.ts";
import { storeKey } from "../../session/store-key.ts";
import type { InputFile } from "../input-file.ts";

/** An intact file. Its header lists the exported store first, and then the stores below it. */
export interface Verified {
  readonly file: InputFile;
  readonly header: daemon.ExportHeader;
}

/** Reads each file in full with `verify`, which throws if it is damaged. Returns the oldest export first. */
export async function verifyAll(
  context: Context,
  files: readonly InputFile[],
  verify: (file: AsyncIterable<Uint8Array>) => Promise<daemon.ExportHeader>,
): Promise<Verified[]> {
  const verified: Verified[] = [];
  for (const file of files) {
    const header = await file.named(verify(file.chunks("checking")));
    await file.named(assertWantedStore(context, header));
    verified.push({ file, header });
  }
  return verified.sort((a, b) => Number(a.header.createdMs - b.header.createdMs));
}

/**
 * A file names its own store, so `--store` cannot choose another one. If the flag is given, it must name that store or
 * one of the child stores in the file.
 */
async function assertWantedStore(context: Context, { stores }: daemon.ExportHeader): Promise<void> {
  const query = storeFlagOf(context);
  if (query === undefined) return;

  // The store may not exist before the import. Then the flag must match a name or an id in the file.
  const wanted = await context.store().catch((error: unknown) => {
    if (LatticeError.from(error).code !== "not-found") throw error;
  });
  const isWanted = (each: daemon.ExportedStore): boolean =>
    wanted ? idOf(each) === storeKey(wanted) : each.name === query || idOf(each).startsWith(query);
  if (stores.some(isWanted)) return;
  // The export of an encrypted store has no name.
  const name = stores[0]!.name;
  const id = idOf(stores[0]!);
  throw new LatticeError(
    "invalid-argument",
    `it is an export of ${name === "" ? `the store ${id}` : `another store, "${name}" (${id})`}: leave out --store to import that store`,
  );
}

/** Returns the value of `--store`. LATTICE_STORE and the store of a session are only defaults for other commands. */
function storeFlagOf({ session, storeQuery }: Context): string | undefined {
  const { store, env, mode } = session.options;
  // At the prompt or in a script, `storeQuery` has the flag of the command's own line. For a single command
  // ("one-shot"), `store` is the flag or else the variable, so only a difference between them shows that the flag was
  // given.
  const isFromFlag = mode === "one-shot" && store !== env["LATTICE_STORE"];
  return storeQuery ?? (isFromFlag ? store : undefined);
}

/**
 * Removes and returns the first waiting file that `check` accepts. If there is none, it throws the first file's error.
 * The order by age is not enough, because the files may come from nodes with different clocks.
 */
export async function takeImportable(
  waiting: Verified[],
  check: (header: daemon.ExportHeader) => Promise<unknown>,
): Promise<Verified> {
  let firstError: unknown;
  for (const [at, { file, header }] of waiting.entries()) {
    try {
      await file.named(check(header));
      return waiting.splice(at, 1)[0]!;
    } catch (error) {
      firstError ??= error;
    }
  }
  throw firstError;
}

/** A store is identified by the hash of its genesis, which is its first write. */
export function idOf({ genesis }: daemon.ExportedStore): string {
  return formatStoreId(storeIdOf(sha256(genesis)));
}
