/** Opens the stores of a team that damage keeps closed, with what is left of them. Members send the rest again. */
import type { Offered } from "@lattice/kernel";
import { say, toHex, type Log } from "@lattice/model";
import type { Node, StoreRow } from "@lattice/node";
import type { NodeParts } from "@lattice/node/internal/keeper";

export type RepairParts = Pick<NodeParts, "catalog" | "inventory" | "logged" | "placeOf" | "stores">;

interface RepairOptions {
  /** That of the root. A parent has those of its children. */
  readonly genesis: Offered | undefined;
  readonly log: Log | undefined;
  readonly onDamage: () => void;
}

/** Returns the lost stores that cannot begin again yet, because their parents have lost their geneses. */
export async function repairStores(
  node: Node,
  parts: RepairParts,
  { genesis, log, onDamage }: RepairOptions,
): Promise<StoreRow[]> {
  const { catalog, stores, logged } = parts;
  const orphans: StoreRow[] = [];
  // The list of the stores may have lost its rows.
  if (genesis !== undefined) await stores.begin(genesis, { inviter: undefined });
  await openWaiting(parts);
  for (const { row } of node.entries()) {
    const isDamaged = (): boolean => catalog.get(row.id)?.isDamaged === true;
    if (isDamaged()) onDamage();
    if (isDamaged()) await node.rebuild(catalog.get(row.id)!).catch(logged("rebuild a store"));
    const first = row.parentHash === undefined ? genesis : listedGenesis(parts, row);
    if (isDamaged() && first) await beginAgain(parts, row, first);
    else if (isDamaged()) orphans.push(row);
    const { store, problem = "" } = catalog.get(row.id) ?? {};
    if (store === undefined)
      log?.("warn", "a store is not open", { store: toHex(row.id), text: say(problem) });
  }
  return orphans;
}

/** Begins those again whose parents have their geneses now, and takes them out of the set. */
export async function beginOrphans(parts: RepairParts, orphans: Set<StoreRow>): Promise<void> {
  for (const row of orphans) {
    const entry = parts.catalog.get(row.id);
    const genesis = listedGenesis(parts, row);
    if (genesis === undefined) continue;
    orphans.delete(row);
    if (entry?.isDamaged === true) await beginAgain(parts, entry.row, genesis);
  }
}

function listedGenesis({ catalog }: RepairParts, row: StoreRow): Offered | undefined {
  const listed = catalog.parentOf(row)?.store?.system.child(row.genesisHash);
  return listed && { body: listed.genesisBody, signature: listed.genesisSignature };
}

/** Opens the stores that were held back because the list had lost the row of a store above them. */
export async function openWaiting({ catalog, stores }: RepairParts): Promise<void> {
  const waiting = catalog
    .entries()
    .find(({ waitsForRoot, row }) => waitsForRoot && catalog.rootAbove(row)?.store);
  if (waiting !== undefined) await stores.followRoot(catalog.rootAbove(waiting.row)!.row);
}

/** Its files stay, and the members that its row remembers may send the log. */
export async function beginAgain(
  { inventory, placeOf, stores }: RepairParts,
  lost: StoreRow,
  genesis: Offered,
): Promise<void> {
  const row = { ...lost, isRecovering: true };
  await inventory.putStore(row);
  placeOf(row.id).setAside?.();
  await stores.reopen(row, genesis);
}
