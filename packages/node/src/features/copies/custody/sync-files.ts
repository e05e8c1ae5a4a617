/** Exchanges the content of files with the connected peers, for a caller that waits. A sync of the log carries only their hashes. */
import type { FetchMode, Files, Reference, StoreFiles } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { bytesKey, LatticeError, reason, reasonOf, type FileRef, type Reason } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { MemberPorts } from "../receipts/member-ports.ts";
import { familyOf, type OpenPart } from "./family.ts";
import { riskText } from "./risk.ts";

export interface FileSyncPorts extends Pick<MemberPorts, "connector" | "receipts"> {
  readonly catalog: StoreCatalog;
  readonly fetchModes: { of(store: Store): FetchMode };
  readonly files?: Files | undefined;
}

/** Some files of one store that a sync has left where they were. */
export interface MissingFiles {
  /**
   * `elsewhere`: no connected peer has them. `interrupted`: their transfer has broken off. `unstored`: this node cannot
   * store them. `only-here`: no peer has taken them.
   */
  readonly kind: "elsewhere" | "interrupted" | "unstored" | "only-here";
  readonly text: Reason;
}

type Ports = FileSyncPorts & { readonly signal: AbortSignal };

/**
 * In a store and all below it, fetches the files that this node should hold, and hands on those that only it holds. It goes on
 * for as long as content moves.
 */
export function syncFiles(top: Store, ports: Ports): Promise<MissingFiles[]> {
  return inFamily(top, ports, [fetchWanted, handOn]);
}

/** Like `syncFiles`, but fetches nothing. */
export function handOnFiles(top: Store, ports: Ports): Promise<MissingFiles[]> {
  return inFamily(top, ports, [handOn]);
}

/** Names the files that only this node has. It asks no peer. */
export async function untakenFiles(top: Store, ports: FileSyncPorts): Promise<MissingFiles[]> {
  const found = familyOf(ports.catalog, top).open.map(async (part) => {
    const files = await ports.files?.ifUsed(part.store);
    if (files === undefined || ports.receipts.isWithdrawn(part.store)) return [];
    return onlyHere(part, files, { left: await files.copies.onlyHere(), why: "sync again" });
  });
  return (await Promise.all(found)).flat();
}

async function inFamily(
  top: Store,
  ports: Ports,
  steps: readonly (typeof handOn)[],
): Promise<MissingFiles[]> {
  const syncing = familyOf(ports.catalog, top).open.map(async (part) => {
    await part.store.state?.rebuilt();
    const files = await ports.files?.ifUsed(part.store);
    if (files === undefined || ports.receipts.isWithdrawn(part.store)) return [];
    return (await Promise.all(steps.map((step) => step(part, files, ports)))).flat();
  });
  return (await Promise.all(syncing)).flat();
}

async function fetchWanted(part: OpenPart, files: StoreFiles, ports: Ports): Promise<MissingFiles[]> {
  const { fetchModes, connector, signal } = ports;
  const wanted = fetchModes.of(part.store) === "always" ? files.references() : await files.audit.lost();
  const sessions = connector.sessions(part.store);
  const unfetched = new Set<Reference>();
  let ownProblem: Reason | undefined;
  const fetch = async (reference: Reference): Promise<void> => {
    if (await files.copies.isHere(reference.file)) return;
    try {
      await files.fetcher.fetch(reference.file, { signal, isPassive: true, keepsReserve: true });
    } catch (error) {
      const { code } = LatticeError.from(error);
      if (signal.aborted || code === "closed") throw error;
      if (code === "disk-full" || code === "failed-precondition") ownProblem = reasonOf(error);
      unfetched.add(reference);
    }
  };
  for (const batch of files.inBatches(wanted)) await Promise.all(batch.map(fetch));
  const failed = wanted.filter((reference) => unfetched.has(reference));
  if (failed.length === 0) return [];

  const missing = (kind: MissingFiles["kind"], why: Reason): MissingFiles[] => [
    { kind, text: reason`this node lacks ${named(part, failed)}: ${why}` },
  ];
  if (ownProblem !== undefined) return missing("unstored", ownProblem);
  const refs = failed.map(({ file }) => file);
  await files.copies.survey(refs);
  const peers = sessions.map(({ peer }) => peer);
  const isInterrupted =
    sessions.some(({ isClosed }) => isClosed) ||
    refs.some((file) => files.copies.holdersOf(file, peers).length > 0);
  return missing(
    isInterrupted ? "interrupted" : "elsewhere",
    "sync again when a member that has the content is online",
  );
}

async function handOn(part: OpenPart, files: StoreFiles, { signal }: Ports): Promise<MissingFiles[]> {
  const { copies, replicator } = files;
  const own = await copies.onlyHere();
  if (own.length === 0) return [];
  const { isDone, full } = await replicator.replicate(own, {
    shortfall: (holders) => (holders.length === 0 ? 1 : 0),
    timeoutMs: DAY_MS,
    endsAtStall: true,
    signal,
  });
  const why =
    full.length > 0
      ? "no connected member has room, so free some space there"
      : "sync again when a member that keeps this store is online";
  if (isDone) return [];
  const members = copies.storeHolders();
  return onlyHere(part, files, {
    left: own.filter((file) => copies.holdersOf(file, members).length === 0),
    why,
  });
}

function onlyHere(
  part: OpenPart,
  files: StoreFiles,
  { left, why }: { left: readonly FileRef[]; why: string },
): MissingFiles[] {
  const keys = new Set(left.map(({ hash }) => bytesKey(hash)));
  const references = files.references().filter(({ file }) => keys.has(bytesKey(file.hash)));
  if (references.length === 0) return [];
  return [{ kind: "only-here", text: `only this node has ${named(part, references)}: ${why}` }];
}

function named({ path }: OpenPart, files: readonly Reference[]): string {
  return riskText({ path, kind: "files", files });
}
