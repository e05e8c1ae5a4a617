/**
 * Imports signed exports (.lattice), for `store import` and `account restore`. It verifies all files first,
 * and then imports them in an order in which each finds the writes that it builds on.
 *
 * A file holds one store and its child stores. A store that has pruned its old writes is exported with a
 * snapshot. An encrypted snapshot opens only with keys from its root store, which another file or the user's
 * recovery phrase may have to bring. In that case, the first store of each file is imported ahead of the
 * rest.
 */
import { importExport, verifyExport } from "@lattice/rpc/backup";
import { advises, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../../line/context.ts";
import { storeKey } from "../../session/store-key.ts";
import type { InputFile } from "../input-file.ts";
import { NewRoots } from "./new-roots.ts";
import { recoverRoots } from "./phrase-recovery.ts";
import { contentOf, showResult } from "./summary.ts";
import { idOf, takeImportable, verifyAll, type Verified } from "./verified-files.ts";

interface ImportedRoots {
  /** The number of new writes from each file, for the summary of its full import. */
  readonly counts: Map<Verified, number>;
  /** The imported stores that have no parent, by id. */
  readonly roots: Map<string, daemon.Store>;
}

/** With a phrase, this node becomes a device of its person in each root store of the files. */
export async function importSigned(
  context: Context,
  files: readonly InputFile[],
  phrase?: string,
): Promise<void> {
  const all = await verifyAll(context, files, verifyExport);
  const { signal } = context;

  // Only a store that prunes has a `window`, and `partCount` is 0 if the file has no snapshot of it.
  const hasSnapshots = all.some(({ header }) => header.stores.some(({ window }) => window?.partCount));
  // The phrase can admit this node only to roots that it already has, so with a phrase the roots always go first.
  // Without one, they go first only if a snapshot may need the keys from another file. If a file brings the keys for
  // its own snapshots, `importOne` handles that.
  const entered = phrase === undefined ? undefined : await enterRoots(context, all, phrase);
  const early = entered ?? (hasSnapshots && all.length > 1 ? await importRoots(context, all) : undefined);
  // One store that the phrase does not open must not keep the others from coming back.
  const skipped = all.filter(({ header }) => entered?.refused.includes(idOf(header.stores[0]!)));
  const waiting = all.filter((each) => !skipped.includes(each));

  const warnings = new Map<string, readonly string[]>();
  while (waiting.length > 0) {
    const { store } = await context.client();
    const next = await takeImportable(waiting, (header) => store.checkImport(header, { signal }));
    const ofFile = await importOne(context, next, early?.counts.get(next));
    // Only the warnings of a store's last file are shown. An earlier one may warn that this node is not a member,
    // although a later one admits it.
    warnings.set(idOf(next.header.stores[0]!), ofFile);
  }
  for (const text of [...warnings.values()].flat()) context.output.warn(text);
  if (skipped.length > 0)
    throw new LatticeError(
      "unavailable",
      `all files are imported except ${skipped.map(({ file }) => file.name).join(", ")}: follow the warnings, or leave that out`,
    );
}

/** Imports the roots, and joins them with the phrase. `refused` has the ids of those that have not admitted this node. */
async function enterRoots(
  context: Context,
  all: readonly Verified[],
  phrase: string,
): Promise<ImportedRoots & { refused: string[] }> {
  const newRoots = await NewRoots.of(context, all);
  const imported = await newRoots.undoIfFails(importRoots(context, all));
  const stores = [...imported.roots.keys()];
  const refused = await recoverRoots(context, { stores, phrase, added: [...newRoots.ids] });
  return { ...imported, refused };
}

/**
 * Imports only the first store of each file, which is usually a root store. It skips a file whose first store prunes
 * its writes (has a `window`): only child stores do that, and their snapshots are what needs the keys.
 */
export async function importRoots(context: Context, all: readonly Verified[]): Promise<ImportedRoots> {
  const { signal } = context;
  const waiting = all.filter(({ header }) => header.stores[0]!.window === undefined);
  const counts = new Map<Verified, number>();
  const roots = new Map<string, daemon.Store>();
  while (waiting.length > 0) {
    const client = await context.client();
    const next = await takeImportable(waiting, (header) =>
      client.store.checkImport({ ...header, stores: header.stores.slice(0, 1) }, { signal }),
    );
    const importing = importExport(client, next.file.chunks("importing the root"), {
      signal,
      onlyRoot: true,
    });
    const { store, newCount } = await next.file.named(importing);
    counts.set(next, newCount);
    if (store.parentId.length === 0) roots.set(storeKey(store), store);
  }
  return { counts, roots };
}

/** Imports a whole file, prints its summary, and returns the node's warnings. `earlyCount` is from `importRoots`. */
export async function importOne(
  context: Context,
  verified: Verified,
  earlyCount = 0,
): Promise<readonly string[]> {
  const { session, signal } = context;
  const { file, header } = verified;
  const client = await context.client();
  const send = () => importExport(client, file.chunks("importing"), { signal });
  const importing = send().catch((error: unknown) => {
    // The file itself has made this node a member, so the node can open the snapshots only in a second pass.
    if (advises(error, "import-again")) return send();
    throw error;
  });
  const { store, warnings, ...imported } = await file.named(importing);
  const newCount = earlyCount + imported.newCount;

  // JSON Lines and CSV files of the same command, and later commands of the session, need a selected store. The
  // account's own store only describes the account, so it is never selected.
  if (store.ofAccount !== true) {
    // If the session has no store, or fails to find one for whatever reason, the imported one is selected.
    const selected = await session.seekStore(signal).catch(() => undefined);
    if (selected === undefined) session.select(store);
  }
  showResult(context, verified, {
    text: `imported ${contentOf(header)} from ${file.name}, ${newCount} new`,
    newCount,
  });
  return warnings;
}
