/**
 * `team.emptyTrash`: erases the deleted rows of a team for good, with the rows that they hide and the
 * history. It loads on first use.
 *
 * If a device edits a row before it hears of its delete, the row stays. After an erasure, it would return
 * without its other values. So without `force`, the call first makes sure that each device that may write has
 * confirmed the deletes, and that this device has what those wrote before, such as a restore. Then it deletes
 * the hidden rows, so that the erasure covers them too, and erases.
 */
import type { Holding } from "@lattice/handle";
import { advice, checkOptions, coded, LatticeError, reason, toHex } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { RECEIPTS_WAIT_MS } from "../limits.ts";
import { heldSeq } from "../people/holders.ts";
import type { TeamParts } from "../team-parts.ts";
import type { Team } from "../team.ts";

const FORCE = advice("force", "force it");

export async function emptyTrash(
  parts: TeamParts,
  options: Parameters<Team["emptyTrash"]>[0] = {},
): Promise<void> {
  checkOptions("emptyTrash", options, { force: "boolean?" });
  const { tablesStore, relations } = parts;
  await parts.flush();
  // The checks come before `deleteHidden`. If the erasure failed after that, restoring a parent would not
  // bring its rows back.
  assertErasable(parts);
  if (options.force !== true) await untilDeletesConfirmed(parts, options.signal);
  await tablesStore.client.deleteHidden({ relations }, { signal: options.signal });
  await tablesStore.erase(options);
}

function assertErasable({ people, store, tablesStore }: TeamParts): void {
  const { role } = people.me();
  if (role !== "admin" && role !== "owner")
    throw new LatticeError("permission-denied", "only admins may empty the trash: ask one");
  // The tables of a team with a window are in a child store. Without one, they are in the root store.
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
  // This passes without any receipt if the trash has no deletes that another device must confirm.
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
    if (!timeout.aborted) throw error;
  }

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
  { store, tablesStore, queries }: TeamParts,
  holdings: readonly Holding[],
  signal: AbortSignal | undefined,
): Promise<string[]> {
  await tablesStore.synced({ wait: false, signal }).catch((cause: unknown) => {
    if (LatticeError.from(cause).code !== "unavailable") throw cause;
    const text = reason`no member or keeper is reachable, and the work of others on the deleted rows would be lost: try again when one is online, or ${FORCE}`;
    throw new LatticeError("unavailable", text, { cause });
  });

  // Each reply has the latest deletion by each device, whatever the limit is.
  const replies = await Promise.all(
    Array.from(queries.keys(), (table) => tablesStore.client.trash({ table, limit: 1 }, { signal })),
  );
  const deletions = replies.flatMap((reply) => reply.deletions);
  const lacksAny = (key: string): boolean => {
    const holding = holdings.find(({ member }) => member === key);
    // A device has its own deletes.
    return deletions.some(
      ({ author, seq }) => toHex(author) !== key && heldSeq(holding, toHex(author)) < seq,
    );
  };

  // A former member has no role.
  return (await store.members({ signal }))
    .filter(({ role, isMe }) => !isMe && role !== undefined && role !== "reader")
    .filter(({ key }) => lacksAny(key))
    .map(({ name, key }) => name || shortForm(key));
}
