/**
 * `team.emptyTrash`: erases the deleted rows of a team for good, with the rows that they hide and the
 * history. It loads on first use.
 *
 * If a device edits a row before it hears of its delete, the edit wins, and the row returns. But an erasure removes the
 * values of deleted rows, so the row would then have only the edited fields. So without `force`, the call first makes
 * sure that each device that may write has confirmed the deletes. It also fetches all that those devices wrote before
 * they confirmed, such as a restore.
 *
 * Deleting a parent only *hides* the rows that refer to it with a ref that cascades (a *relation*). The call really
 * deletes those, so that the erasure covers them too, and then erases.
 */
import type { Holding } from "@lattice/handle";
import { advice, coded, LatticeError, reason, toHex } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { RECEIPTS_WAIT_MS } from "../limits.ts";
import { heldSeq } from "../people/holders.ts";
import type { GroupOptions } from "../tables/table-group.ts";
import type { TeamParts } from "../team-parts.ts";
import type { Team } from "../team.ts";

const FORCE = advice("force", "force it");

export async function emptyTrash(
  parts: TeamParts,
  options: Parameters<Team["emptyTrash"]>[0] = {},
): Promise<void> {
  const { tablesStore } = parts;
  // The app's own last deletes must reach the node before the checks.
  await parts.flush();
  // `erase` would refuse these cases too, but only after `deleteHidden`. Restoring a parent would then no longer bring
  // its rows back.
  assertErasable(parts);
  if (options.force !== true) await untilDeletesConfirmed(parts, options.signal);
  const { client, schemas } = allTables(parts);
  const relations = schemas.flatMap((schema) => schema.relations);
  await client.deleteHidden({ relations }, { signal: options.signal });
  await tablesStore.erase(options);
}

/** An erasure covers the whole store, and so all circles, even those that this admin cannot read. */
function allTables({ tables, extension }: TeamParts): Pick<GroupOptions, "client" | "schemas"> {
  const own = tables.options;
  const ofCircles = extension?.everyTable();
  return ofCircles ? { client: ofCircles.client, schemas: [...own.schemas, ...ofCircles.schemas] } : own;
}

function assertErasable({ people, store, tablesStore }: TeamParts): void {
  const { role } = people.me();
  if (role !== "admin" && role !== "owner")
    throw new LatticeError("permission-denied", "only admins may empty the trash: ask one");
  // Only a child store with a *window*, after which snapshots replace its old writes, can be erased. The tables of a
  // team without a window are in the root store.
  if (tablesStore.id === store.id)
    throw new LatticeError(
      "failed-precondition",
      "the team has no window, so its trash cannot be erased: team.copy() leaves the trash out",
    );
}

/**
 * Waits up to `RECEIPTS_WAIT_MS` for the receipts of the other devices. Throws `failed-precondition` if one
 * still lacks a delete.
 */
async function untilDeletesConfirmed(parts: TeamParts, signal: AbortSignal | undefined): Promise<void> {
  // This first check is a shortcut that needs no receipts. With an empty list of holdings, nobody counts as having
  // confirmed anything, so it passes only if no other device has a delete to confirm.
  let missing = await namesOfLaggingDevices(parts, [], signal);
  if (missing.length === 0) return;

  const timeout = AbortSignal.timeout(RECEIPTS_WAIT_MS);
  try {
    const until = signal ? AbortSignal.any([signal, timeout]) : timeout;
    for await (const holdings of parts.tablesStore.watchHoldings({ signal: until })) {
      missing = await namesOfLaggingDevices(parts, holdings, signal);
      if (missing.length === 0) return;
    }
  } catch (error) {
    // The timeout is not the error to report. The one below names the devices.
    if (!timeout.aborted) throw error;
  }

  // An abort ends the watch without an error.
  signal?.throwIfAborted();
  const members = missing.join(", ");
  const text = reason`some deletes are not confirmed by ${members}, whose offline work on those rows would be lost: try again when they are online, or ${FORCE}, for example if a device is lost`;
  throw new LatticeError("failed-precondition", coded("deletes-unconfirmed", { members }, text));
}

/**
 * Returns the other devices that may write, and that lack a delete according to `holdings`, which say whose
 * writes each device has confirmed. It syncs first, to get what the devices wrote before they confirmed.
 */
async function namesOfLaggingDevices(
  parts: TeamParts,
  holdings: readonly Holding[],
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const { store, tablesStore } = parts;
  // With `wait: false`, this throws `unavailable` if nobody is reachable.
  await tablesStore.synced({ wait: false, withoutFiles: true, signal }).catch((cause: unknown) => {
    if (LatticeError.from(cause).code !== "unavailable") throw cause;
    const text = reason`no member or keeper is reachable, and the work of others on the deleted rows would be lost: try again when one is online, or ${FORCE}`;
    throw new LatticeError("unavailable", text, { cause });
  });

  const { client, schemas } = allTables(parts);
  // Only `deletions` is needed, which has the latest deletion by each device whatever the limit is. So this asks for as
  // few rows as possible. A device that has such a deletion also has its author's earlier ones.
  const replies = await Promise.all(
    schemas.map(({ storedName }) => client.trash({ table: storedName, limit: 1 }, { signal })),
  );
  const deletions = replies.flatMap((reply) => reply.deletions);
  const lacksAny = (key: string): boolean => {
    const holding = holdings.find(({ member }) => member === key);
    // A device has its own deletes.
    return deletions.some(
      ({ author, seq }) => toHex(author) !== key && heldSeq(holding, toHex(author)) < seq,
    );
  };

  // A reader cannot edit a row, and neither can a former member, which has no role.
  return (await store.members({ signal }))
    .filter(({ role, isMe }) => !isMe && role !== undefined && role !== "reader")
    .filter(({ key }) => lacksAny(key))
    .map(({ name, key }) => name || shortForm(key));
}
