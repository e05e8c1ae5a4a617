/**
 * Takes the private tables along when a device moves from one account to another (accounts.md).
 *
 * The private tables are the rows that an app keeps for one person, in a child store of the account. The two accounts
 * have different encryption keys, and the new one may have rows of its own. So the rows and their files are written
 * again, and merged.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { copyState } from "@lattice/kernel/internal/copy-content";
import { fetchFiles, recodeFiles } from "../../../history/copy/copy-files.ts";
import { dataChildName, hasNoData, ROWS_TYPE } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";
import { maySkipSync } from "./move-checks.ts";

/** Fetches the files of an account's private rows. Resolves with whether this device then has all of them. */
export async function fetchPrivateFiles(
  own: OwnAccount,
  account: Store,
  signal: AbortSignal,
): Promise<boolean> {
  const tables = tablesOf(own, account);
  const files = tables && (await own.ports.files?.ifUsed(tables));
  // There are no tables, or they have never had a file, or this node runs without files.
  if (files === undefined) return true;
  const unavailable = await fetchFiles(files, signal);
  return unavailable.length === 0;
}

/** Copies the rows of the account `former` into the present one, and returns warnings. It writes nothing twice. */
export async function copyPrivateTables(
  own: OwnAccount,
  former: Store,
  signal: AbortSignal,
): Promise<Reason[]> {
  const { files } = own.ports;
  const formerTables = tablesOf(own, former);
  if (formerTables === undefined || hasNoData(formerTables)) return [];
  // The new account's child is created first, so that the sync covers it. All devices derive the same one.
  await own.privateStore(ROWS_TYPE);
  await syncNewAccount(own, signal);

  // A sync can replace a `Store` object, when a snapshot replaces its log. So both are looked up only now.
  const from = tablesOf(own, former)!;
  const to = tablesOf(own, own.rootOrThrow())!;
  // A file gets other hashes in the new store, and `rewrite` puts those into the rows.
  const source = await files?.ifUsed(from);
  const fileStores = source && { source, target: await files!.of(to) };
  const rewrite = fileStores && (await recodeFiles(fileStores, signal));
  // The files are on disk before any row refers to them.
  await fileStores?.target.flush();

  const warnings: Reason[] = [];
  // `merges` adds only what the target lacks. `readsAtOnce` reads all rows first, so that a write that arrives in the
  // old account meanwhile does not make the copy fail.
  await copyState(from, to, {
    merges: true,
    readsAtOnce: true,
    rewrite,
    signal,
    warn: (text) => warnings.push(text),
  });
  return warnings;
}

/**
 * The merge adds the rows that the new account has never had. So this device must first sync that account, or rows that
 * have not arrived would count as new.
 */
async function syncNewAccount(own: OwnAccount, signal: AbortSignal): Promise<void> {
  const { custody, membership } = own.ports;
  if (await custody.catchUp(own.rootOrThrow(), signal)) return;
  const hasKeeper = membership.keepersOf(own.rootOrThrow()).length > 0;
  // Without another device, the account has no news. Without a keeper, waiting could block the move for good.
  if (maySkipSync({ hasOtherDevices: own.devices.length > 1, hasEnded: false, hasKeeper })) return;
  const what = "the private tables of the new account have not synced";
  // A keeper that answers but refuses gets its own error, not "unreachable".
  const [refusal] = own.encryption.keepers.troubles(own.rootOrThrow());
  if (refusal !== undefined)
    throw new LatticeError(
      "unavailable",
      reason`${what}, because ${refusal}; then ${advice("retry", "try again")}`,
    );
  const text = reason`${what}: ${advice("retry", "try again")} when its keeper is online`;
  throw new LatticeError("unavailable", coded("keeper-unreachable", {}, text));
}

/**
 * Whether `copyPrivateTables` takes along all data that this device has in an account, so that the device can delete
 * its copy afterwards. A store that is not open may hold anything.
 */
export function hasOnlyTables(own: OwnAccount, account: Store): boolean {
  const { catalog } = own.ports;
  const tables = tablesOf(own, account);
  // `copyState` reads the state, so it misses the writes that an incomplete state does not show.
  const isCopied = (store: Store): boolean => store === tables && store.state?.isComplete === true;
  // The subtree includes the account's root. Its notes, such as the list of teams, do not count as data.
  return catalog
    .subtree(catalog.entryOf(account)!)
    .every(({ store }) => store !== undefined && (isCopied(store) || hasNoData(store)));
}

function tablesOf({ ports }: OwnAccount, account: Store): Store | undefined {
  const isTables = ({ type, genesisHash }: Store): boolean =>
    type.type === ROWS_TYPE && account.system.child(genesisHash)?.alias === dataChildName(ROWS_TYPE);
  return ports.catalog.below(account).find(isTables);
}
