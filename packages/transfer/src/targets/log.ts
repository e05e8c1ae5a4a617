/** The entries of a log, as rows with the one field `value`. The id of a row is the hash of its entry. */
import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import { refusal } from "../refusal.ts";
import type { Row } from "../row.ts";
import { bytesOfText, textOfBytes, VALUE } from "../shapes/bytes-text.ts";
import type { Settle } from "./batches.ts";
import { StoreTarget } from "./store-target.ts";
import { NO_REVIVALS, type Change, type Revivals } from "./target.ts";

/** A log has no dry run, so the limit of the log store is checked here. */
const ENTRY_BYTES_MAX = 512 << 10;

/** As in logstore.proto. */
interface Entry {
  readonly content: Uint8Array;
  readonly hash: Uint8Array;
  readonly author: Uint8Array;
  readonly timeMs?: bigint;
}

export class Log extends StoreTarget {
  async *rows(ids?: readonly string[]): AsyncGenerator<readonly Row[]> {
    const wanted = ids && new Set(ids);
    for await (const { entries } of this.calls.pages<{ entries: Entry[] }>("read", {}))
      yield entries.map(rowOf).filter(({ id }) => wanted?.has(id) ?? true);
  }

  async checkBatch(changes: readonly Change[]): Promise<Revivals> {
    for (const change of changes) contentOf(change);
    return NO_REVIVALS;
  }

  async writeBatch(changes: readonly Change[], settle: Settle): Promise<void> {
    const requests = changes.map((change) => ({ content: contentOf(change) }));
    await this.calls.writeInOrder("append", requests, (at) => settle(changes[at]!, "done"));
  }
}

function rowOf({ content, hash, author, timeMs }: Entry): Row {
  return {
    id: toHex(hash),
    fields: new Map([[VALUE, textOfBytes(content)]]),
    created: timeMs === undefined ? undefined : new Date(Number(timeMs)).toISOString(),
    author: toHex(author),
  };
}

function contentOf({ kind, set }: Change): Uint8Array {
  const value = set.get(VALUE);
  if (kind !== "add" || typeof value !== "string")
    throw refusal(
      'an entry of a log cannot change: undo the edit, or empty the "hash" of the line to append it',
    );
  const content = bytesOfText(value);
  if (content.length <= ENTRY_BYTES_MAX) return content;
  throw new LatticeError(
    "too-large",
    `the entry has ${content.length} bytes, and 512 KiB are allowed: split it`,
  );
}
