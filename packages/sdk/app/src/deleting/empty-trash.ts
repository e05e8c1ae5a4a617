import type { Holding } from "@lattice/handle";
import { advice, checkOptions, coded, LatticeError, reason, toHex } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { RECEIPTS_WAIT_MS } from "../limits.ts";
import type { TeamParts } from "../team-parts.ts";
import type { Team } from "../team.ts";

const FORCE = advice("force", "force it");

/** It refuses early if the erasure cannot work, because restoring a parent does not bring deleted rows back. */
export async function emptyTrash(
  parts: TeamParts,
  options: Parameters<Team["emptyTrash"]>[0] = {},
): Promise<void> {
  checkOptions("emptyTrash", options, { force: "boolean?" });
  const { store, tablesStore, relations } = parts;
  await parts.flush();
  const { role } = parts.people.me();
  if (role !== "admin" && role !== "owner")
    throw new LatticeError("permission-denied", "only admins may empty the trash: ask one");
  if (tablesStore.id === store.id)
    throw new LatticeError(
      "failed-precondition",
      "the team has no window, so its trash cannot be erased: team.copy() leaves the trash out",
    );
  if (options.force !== true) await untilDeletesConfirmed(parts, options.signal);
  await tablesStore.client.deleteHidden({ relations }, { signal: options.signal });
  await tablesStore.erase(options);
}

/** A device that lacks a delete may still work on its rows. */
async function untilDeletesConfirmed(parts: TeamParts, signal: AbortSignal | undefined): Promise<void> {
  let missing = await missingDevices(parts, [], signal);
  if (missing.length === 0) return;
  const timeout = AbortSignal.timeout(RECEIPTS_WAIT_MS);
  try {
    const until = signal ? AbortSignal.any([signal, timeout]) : timeout;
    for await (const holdings of parts.tablesStore.watchHoldings({ signal: until })) {
      missing = await missingDevices(parts, holdings, signal);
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

/** Returns names. It syncs first, to get what the devices wrote before these receipts. */
async function missingDevices(
  { store, tablesStore, queries }: TeamParts,
  holdings: readonly Holding[],
  signal: AbortSignal | undefined,
): Promise<string[]> {
  await tablesStore.synced({ wait: false, signal }).catch((cause: unknown) => {
    if (LatticeError.from(cause).code !== "unavailable") throw cause;
    const text = reason`no member or keeper is reachable, and the work of others on the deleted rows would be lost: try again when one is online, or ${FORCE}`;
    throw new LatticeError("unavailable", text, { cause });
  });
  const replies = await Promise.all(
    Array.from(queries.keys(), (table) => tablesStore.client.trash({ table, limit: 1 }, { signal })),
  );
  const deletions = replies.flatMap((reply) => reply.deletions);
  const lacksAny = (key: string): boolean => {
    const seqs = holdings.find(({ member }) => member === key)?.seqs;
    return deletions.some(({ author, seq }) => toHex(author) !== key && (seqs?.[toHex(author)] ?? -1) < seq);
  };
  return (await store.members({ signal }))
    .filter(({ key, role, isMe }) => !isMe && role !== undefined && role !== "reader" && lacksAny(key))
    .map(({ name, key }) => name || shortForm(key));
}
