/** The command `deletePrefix`. It reads the keys of each write just before it submits that write. */
import { advice, LatticeError, reason } from "@lattice/model";
import type { CommandContext } from "@lattice/store";
import { checkKeyBound, writeBytes } from "./check-request.ts";
import { REMOVAL } from "./content.ts";
import { formatBytes } from "./format-bytes.ts";
import type {
  DeletePrefixReply,
  DeletePrefixRequest,
  KvOp,
  KvWrite,
} from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS } from "./kv-op.ts";
import { BATCH_BYTES_MAX, DELETE_STEP_COUNT_MAX } from "./limits.ts";
import { prefixRange, type KeyRange } from "./pagination.ts";
import { count, shownRows } from "./queries.ts";
import { readRegisters } from "./registers/register-tables.ts";
import { headsOf, replace, submit } from "./submit-writes.ts";

type Context = CommandContext<KvOp>;

export async function deletePrefix(
  context: Context,
  { prefix, yes }: DeletePrefixRequest,
): Promise<DeletePrefixReply> {
  // An empty prefix often comes from an unset variable in a script.
  if (prefix.length === 0)
    throw new LatticeError("invalid-argument", "the prefix is empty: give the start of the keys to delete");
  checkKeyBound("prefix", prefix);
  return yes ? await deleteAll(context, prefix) : askFirst(context, prefix);
}

function askFirst(context: Context, prefix: Uint8Array): DeletePrefixReply {
  const found = count(context, { prefix });
  if (found.count === 0n) return found;
  throw new LatticeError(
    "failed-precondition",
    reason`this would delete ${keysText(found.count)} with the prefix ${formatBytes(prefix)}: ${advice("field", "the option yes", "yes")} continues`,
    { details: { count: String(found.count) } },
  );
}

async function deleteAll(context: Context, prefix: Uint8Array): Promise<DeletePrefixReply> {
  let deletedCount = 0n;
  let writes = nextRemovals(context, prefixRange(prefix));
  while (writes.length > 0) {
    try {
      await submit(context, writes);
    } catch (error) {
      throw deletedCount > 0n && error instanceof LatticeError ? stopped(deletedCount, error) : error;
    }
    deletedCount += BigInt(writes.length);
    writes = nextRemovals(context, prefixRange(prefix, writes.at(-1)!.key));
  }
  return { count: deletedCount };
}

function nextRemovals(context: Context, range: KeyRange): KvWrite[] {
  const writes: KvWrite[] = [];
  let bytes = 0;
  for (const [key] of shownRows(readRegisters(context.read, KEYS), range)) {
    const write = replace(key, headsOf(context, key), REMOVAL);
    bytes += writeBytes(write);
    if (bytes > BATCH_BYTES_MAX || writes.length === DELETE_STEP_COUNT_MAX) break;
    writes.push(write);
  }
  return writes;
}

function stopped(deletedCount: bigint, cause: LatticeError): LatticeError {
  const details = { ...cause.details, count: String(deletedCount) };
  return new LatticeError(cause.code, `stopped after deleting ${keysText(deletedCount)}: ${cause.message}`, {
    cause,
    details,
  });
}

function keysText(keyCount: bigint): string {
  return keyCount === 1n ? "1 key" : `${keyCount} keys`;
}
