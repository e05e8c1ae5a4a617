/** Imports signed exports in an order in which each finds what it builds on. It verifies all files first. */
import { importExport, verifyExport } from "@lattice/rpc/backup";
import {
  advises,
  codeIn,
  counted,
  formatStoreId,
  LatticeError,
  reasonOf,
  sha256,
  storeIdOf,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { escapeText } from "../print/text.ts";
import { storeKey } from "../session/store-key.ts";
import { ImportTrial } from "./import-trial.ts";
import type { InputFile } from "./input-file.ts";
import { explainOldNode } from "../compat/old-node.ts";

export interface Verified {
  readonly file: InputFile;
  readonly header: daemon.ExportHeader;
}

/** With a phrase, this node becomes a device of its person in each root store of the files. */
export async function importSigned(
  context: Context,
  files: readonly InputFile[],
  phrase?: string,
): Promise<void> {
  const waiting = await verifyAll(context, files, verifyExport);
  const { signal } = context;
  const hasSnapshots = waiting.some(({ header }) => header.stores.some(({ window }) => window?.partCount));
  const needsKeys = phrase !== undefined || (hasSnapshots && waiting.length > 1);
  const early = needsKeys ? await importRoots(context, waiting) : undefined;
  if (early !== undefined && phrase !== undefined) await recoverRoots(context, early.roots, phrase);
  const warnings = new Map<string, readonly string[]>();
  while (waiting.length > 0) {
    const { store } = await context.client();
    const next = await takeImportable(waiting, (header) => store.checkImport(header, { signal }));
    // Only the last warnings of a store count, because a later file can admit this node.
    warnings.set(idOf(next.header.stores[0]!), await importOne(context, next, early?.counts.get(next)));
  }
  for (const text of [...warnings.values()].flat()) context.output.warn(text);
}

/** A snapshot opens only with the keys in its root, which a later file or the phrase may bring. `counts` has what was new in each file. */
export async function importRoots(
  context: Context,
  all: readonly Verified[],
): Promise<{ counts: Map<Verified, number>; roots: Map<string, daemon.Store> }> {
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

async function recoverRoots(
  context: Context,
  roots: ReadonlyMap<string, daemon.Store>,
  phrase: string,
): Promise<void> {
  const { node } = await context.client();
  const { output, signal } = context;
  const account = await node.getAccount({}, { signal }).catch((error: unknown) => {
    // An older node has no accounts.
    if (LatticeError.from(error).code !== "unimplemented") throw error;
  });
  if (account?.state === "none" && (await adoptAccount(context, { phrase })))
    output.note('this node is one of your devices now; "account status" shows the others');
  for (const store of roots.keys()) await recoverRoot(context, { store, phrase });
}

/** Enters the account of a phrase, and its teams. Undefined if this node has no copy of that account. */
export async function adoptAccount(
  context: Context,
  request: { phrase: string; force?: boolean },
): Promise<daemon.RecoverAccountReply | undefined> {
  const { node } = await context.client();
  const { output, signal } = context;
  context.progress("recovering with the phrase");
  try {
    const reply = await node.recoverAccount(request, { signal });
    for (const text of reply.failures) output.warn(text);
    return reply;
  } catch (error) {
    return codeIn(reasonOf(error))?.code === "keeper-needed" ? undefined : explainOldNode(error);
  }
}

export async function recoverRoot(
  context: Context,
  { store, phrase }: { store: string; phrase: string },
): Promise<void> {
  const client = await context.client();
  const { signal, output } = context;
  if ((await client.store.listPeers({ store }, { signal })).peers.some(({ self }) => self)) return;
  context.progress("recovering with the phrase");
  const { link: token } = await client.store.link({ store }, { signal });
  let warnings: readonly string[] = [];
  for await (const step of client.node.join({ token, phrase }, { signal })) ({ warnings } = step);
  for (const text of warnings) output.warn(text);
  output.note('this node is one of your devices now; "device list" shows the others');
}

/** Says what each file contains, and fails if the import would. */
export async function describeSigned(context: Context, files: readonly InputFile[]): Promise<void> {
  if (files.length === 0) return;
  const trial = await ImportTrial.begin(context);
  const waiting = await verifyAll(context, files, (file) => trial.verify(file));
  while (waiting.length > 0) {
    const verified = await takeImportable(waiting, (header) => trial.accept(header));
    const { stores, exporter, createdMs, missing } = verified.header;
    const kind = stores.some(({ base }) => base.length > 0)
      ? "incremental"
      : missing.length > 0
        ? "incomplete"
        : "full";
    const origin = `signed by ${shortForm(exporter)} at ${new Date(Number(createdMs)).toJSON()}`;
    const text = `${verified.file.name} is intact: ${kind} export, ${contentOf(verified.header)}, ${origin}`;
    show(context, verified, { text, newCount: 0 });
    for (const each of missing) context.output.warn(`${verified.file.name} lacks ${each}`);
  }
  context.output.note(trial.unchecked);
}

/** Returns the oldest first. */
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

/** A file names its own store. `--store` must agree, but LATTICE_STORE is only a default for other commands. */
async function assertWantedStore(context: Context, { stores }: daemon.ExportHeader): Promise<void> {
  const { store, env, mode } = context.session.options;
  const query =
    context.storeQuery ?? (mode === "one-shot" && store !== env["LATTICE_STORE"] ? store : undefined);
  if (query === undefined) return;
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

/** Files from different nodes may have been made with different clocks, so their times are only a hint. */
async function takeImportable(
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
  return explainOldNode(firstError, "signed exports");
}

/** Returns the node's warnings. */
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
    if (advises(error, "import-again")) return send();
    throw error;
  });
  const { store, warnings, ...imported } = await file.named(importing);
  const newCount = earlyCount + imported.newCount;
  // If no store can be selected, for whatever reason, the imported one takes its place.
  if (store.ofAccount !== true && (await session.seekStore(signal).catch(() => undefined)) === undefined)
    session.select(store);
  show(context, verified, {
    text: `imported ${contentOf(header)} from ${file.name}, ${newCount} new`,
    newCount,
  });
  return warnings;
}

function show(
  { output }: Context,
  { file, header }: Verified,
  result: { text: string; newCount: number },
): void {
  if (!output.json) return output.line(escapeText(result.text));
  const counts = { total_count: countOf(header), written_count: result.newCount, invalid_count: 0 };
  output.document({ file: file.path, format: "lattice", store: idOf(header.stores[0]!), ...counts });
}

function contentOf(header: daemon.ExportHeader): string {
  const [top, ...children] = header.stores;
  const below = children.length === 0 ? "" : ` and ${counted(children.length, "child store")}`;
  const snapshotCount = header.stores.filter(({ window }) => (window?.partCount ?? 0) > 0).length;
  const snapshots = snapshotCount === 0 ? "" : ` and ${counted(snapshotCount, "snapshot")}`;
  return `${counted(countOf(header), "write")}${snapshots} of ${top!.name || idOf(top!)}${below}`;
}

function countOf({ stores }: daemon.ExportHeader): number {
  return stores.reduce((sum, { intentionCount }) => sum + Number(intentionCount), 0);
}

function idOf({ genesis }: daemon.ExportedStore): string {
  return formatStoreId(storeIdOf(sha256(genesis)));
}
