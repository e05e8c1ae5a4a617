/** Opens the stores of a team that damage keeps closed, with what is left of them. Members send the rest again. */
import type { Offered } from "@lattice/kernel";
import { say, toHex, type Log } from "@lattice/model";
import type { Node, StoreRow } from "@lattice/node";
import type { NodeParts } from "@lattice/node/internal/keeper";

interface RepairOptions {
  /** That of the root. A parent has those of its children. */
  readonly genesis: Offered | undefined;
  readonly log: Log | undefined;
  readonly onDamage: () => void;
}

export async function repairStores(
  node: Node,
  parts: NodeParts,
  { genesis, log, onDamage }: RepairOptions,
): Promise<void> {
  const { catalog, stores, logged } = parts;
  // The list of the stores may have lost its rows.
  if (genesis !== undefined) await stores.begin(genesis, { inviter: undefined });
  await openWaiting(parts);
  for (const { row } of node.entries()) {
    const isDamaged = (): boolean => catalog.get(row.id)?.isDamaged === true;
    if (isDamaged()) onDamage();
    if (isDamaged()) await node.rebuild(catalog.get(row.id)!).catch(logged("rebuild a store"));
    const listed = isDamaged() ? catalog.parentOf(row)?.store?.system.child(row.genesisHash) : undefined;
    const first =
      row.parentHash === undefined
        ? genesis
        : listed && { body: listed.genesisBody, signature: listed.genesisSignature };
    if (isDamaged() && first) await beginAgain(parts, row, first);
    const { store, problem = "" } = catalog.get(row.id) ?? {};
    if (store === undefined)
      log?.("warn", "a store is not open", { store: toHex(row.id), text: say(problem) });
  }
}

/** Opens the stores that were held back because the list had lost the row of a store above them. */
export async function openWaiting({ catalog, stores }: NodeParts): Promise<void> {
  const waiting = catalog
    .entries()
    .find(({ waitsForRoot, row }) => waitsForRoot && catalog.rootAbove(row)?.store);
  if (waiting !== undefined) await stores.followRoot(catalog.rootAbove(waiting.row)!.row);
}

/** Its files stay, and the members that its row remembers may send the log. */
export async function beginAgain(
  { inventory, placeOf, stores }: NodeParts,
  lost: StoreRow,
  genesis: Offered,
): Promise<void> {
  const row = { ...lost, isRecovering: true };
  await inventory.putStore(row);
  placeOf(row.id).setAside?.();
  await stores.reopen(row, genesis);
}
