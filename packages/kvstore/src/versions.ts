/** Reads and restores the versions that the history of a key lists. */
import { idHash, LatticeError, toHex, type FileRef } from "@lattice/model";
import type { CommandContext, QueryContext } from "@lattice/store";
import { checkKey } from "./check-request.ts";
import { checkCondition, hasHashPrefix } from "./choose-head.ts";
import { contentFields } from "./content.ts";
import { formatBytes } from "./format-bytes.ts";
import type {
  GetVersionReply,
  GetVersionRequest,
  KvOp,
  RestoreReply,
  RestoreRequest,
} from "./gen/lattice/kvstore/v1/kvstore.ts";
import { HistoryWalk, type PastWrite } from "./history-walk.ts";
import { VERSION_RIVAL_COUNT_MAX } from "./limits.ts";
import { headsOf, isGone, replace, submit } from "./submit-writes.ts";

export function getVersion(context: QueryContext<KvOp>, request: GetVersionRequest): GetVersionReply {
  const write = findVersion(context, request);
  if (write.value === undefined)
    throw new LatticeError("not-found", `${labelOf(request)} is a deletion: choose an earlier version`);
  return { ...contentFields(write), cut: write.isCut };
}

export async function restore(context: CommandContext<KvOp>, request: RestoreRequest): Promise<RestoreReply> {
  const { key } = request;
  const write = findVersion(context, request);
  if (write.file !== undefined) {
    checkCondition({ key, heads: headsOf(context, key) }, request.if);
    await holdFile(context, request, write.file);
  }
  // The key may have changed during the transfer of a file.
  const heads = headsOf(context, key);
  checkCondition({ key, heads }, request.if);
  if (write.value === undefined && isGone(heads)) {
    const text = `${labelOf(request)} is a deletion, and the key is already deleted: choose an earlier version`;
    throw new LatticeError("failed-precondition", text);
  }
  return await submit(context, [replace(key, heads, write)]);
}

function findVersion(context: QueryContext<KvOp>, { key, version }: GetVersionRequest): PastWrite {
  checkKey(key);
  if (version === "")
    throw new LatticeError("invalid-argument", "no version given: use a hash that history shows");
  const isMatch = hasHashPrefix(version);
  const walk = new HistoryWalk(context, key);
  let found = walk.next();
  while (found !== undefined && !isMatch(found)) found = walk.next();
  if (found === undefined) {
    const pruned = context.hasWindow === true ? ", or a checkpoint has pruned it" : "";
    throw new LatticeError(
      "not-found",
      `${formatBytes(key)} has no version ${version}${pruned}: history lists its versions`,
    );
  }
  for (let count = 0; count < VERSION_RIVAL_COUNT_MAX; count++) {
    const other = walk.next();
    if (other === undefined) break;
    if (isMatch(other)) throw ambiguous({ key, version }, [found, other]);
  }
  return found;
}

/** History keeps only the reference to a file, so its content may be gone. */
async function holdFile(
  context: CommandContext<KvOp>,
  request: RestoreRequest,
  file: FileRef,
): Promise<void> {
  const start = `nothing written: ${labelOf(request)} is a file`;
  if (context.holdFile === undefined)
    throw new LatticeError("unimplemented", `${start}, and this node keeps no files: use another member`);
  if (await context.holdFile(file)) return;
  throw new LatticeError(
    "unavailable",
    `${start} whose content is neither on this node nor with a member that is online: try again when one that has it is online, or put the file again`,
  );
}

function ambiguous({ key, version }: GetVersionRequest, writes: readonly PastWrite[]): LatticeError {
  const hashes = writes.map(({ id }) => toHex(idHash(id)).slice(0, version.length + 8)).join(" and ");
  return new LatticeError(
    "ambiguous",
    `several versions of ${formatBytes(key)} start with ${version}, such as ${hashes}: give more digits`,
  );
}

function labelOf({ key, version }: GetVersionRequest): string {
  return `version ${version} of ${formatBytes(key)}`;
}
