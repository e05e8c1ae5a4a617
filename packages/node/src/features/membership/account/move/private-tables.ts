/** Takes the private tables of an account along to another one. */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { copyState } from "../../../history/copy/copy-content.ts";
import { fetchFiles, recodeFiles } from "../../../history/copy/copy-files.ts";
import { dataChildName, hasNoData, ROWS_TYPE } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";

/** Resolves with whether this device then has all their files. */
export async function fetchPrivateFiles(
  own: OwnAccount,
  account: Store,
  signal: AbortSignal,
): Promise<boolean> {
  const tables = tablesOf(own, account);
  const files = tables && (await own.ports.files?.ifUsed(tables));
  return files === undefined || (await fetchFiles(files, signal)).length === 0;
}

/** Repeating it writes nothing twice. Returns warnings. */
export async function copyPrivateTables(
  own: OwnAccount,
  former: Store,
  signal: AbortSignal,
): Promise<Reason[]> {
  const { files, custody, membership } = own.ports;
  const tables = tablesOf(own, former);
  if (tables === undefined || hasNoData(tables)) return [];
  await own.privateStore(ROWS_TYPE);
  // Rows that have not arrived would count as new. An account without a keeper may have lost its other devices for good.
  if (
    !(await custody.catchUp(own.open(), signal)) &&
    own.devices.length > 1 &&
    membership.keepersOf(own.open()).length > 0
  ) {
    const text = reason`the private tables of the new account have not synced: ${advice("retry", "try again")} when its keeper is online`;
    throw new LatticeError("unavailable", coded("keeper-unreachable", {}, text));
  }
  const from = tablesOf(own, former)!;
  const to = tablesOf(own, own.open())!;
  const warnings = [] as Reason[];
  const source = await files?.ifUsed(from);
  const both = source && { source, target: await files!.of(to) };
  const rewrite = both && (await recodeFiles(both, signal));
  await both?.target.flush();
  await copyState(from, to, {
    merges: true,
    readsAtOnce: true,
    rewrite,
    signal,
    warn: (text) => warnings.push(text),
  });
  return warnings;
}

/** Whether a copy of the private tables takes all data that this device has in the account. */
export function hasOnlyTables(own: OwnAccount, account: Store): boolean {
  const { catalog } = own.ports;
  const tables = tablesOf(own, account);
  const isTaken = (store: Store): boolean =>
    (store === tables && store.state?.isComplete === true) || hasNoData(store);
  return catalog
    .subtree(catalog.entryOf(account)!)
    .every(({ store }) => store !== undefined && isTaken(store));
}

function tablesOf({ ports }: OwnAccount, account: Store): Store | undefined {
  const isIt = ({ type, genesisHash }: Store): boolean =>
    type.type === ROWS_TYPE && account.system.child(genesisHash)?.alias === dataChildName(ROWS_TYPE);
  return ports.catalog.below(account).find(isIt);
}
