/** The key of one export, and the tags that it gives. docs/internals/formats.md describes them. */
import { concatBytes, HASH_BYTES, hmacSha256, sha256, utf8 } from "@lattice/model";
import type { Json, Row } from "../row.ts";
import { wordAt, type Word } from "./mark-cell.ts";

const ENCODER = new TextEncoder();

export class ExportKey {
  /** The key, and after it room for a message. Allocating for each tag would take as long as hashing. */
  #input: Uint8Array;

  /** The salt keeps anybody from comparing two exports to see what has changed. */
  constructor(tableKey: Uint8Array, salt: readonly Word[]) {
    this.#input = hmacSha256(tableKey, utf8(JSON.stringify(salt)));
  }

  /** Only the key of the same table gives this tag. */
  originTag(): Word {
    return this.#tag(["origin"]);
  }

  columnTag(column: string): Word {
    return this.#tag(["column", column]);
  }

  idTag(id: string): Word {
    return this.#tag(["id", id]);
  }

  /** It covers the id, so equal values of two rows have different tags. */
  cellTag(id: string, column: string, value: Json | undefined): Word {
    return this.#tag(value === undefined ? ["cell", id, column] : ["cell", id, column, ordered(value)]);
  }

  rowTag({ id, fields }: Row): Word {
    return this.#tag(["row", id, orderedPairs([...fields])]);
  }

  /** A hash of key and message is a secure MAC if most of it stays hidden, and it is ten times as fast as Node's HMAC. */
  #tag(parts: readonly Json[]): Word {
    const message = JSON.stringify(parts);
    const roomBytes = 3 * message.length;
    if (this.#input.length < HASH_BYTES + roomBytes)
      this.#input = concatBytes(this.#input, new Uint8Array(roomBytes));
    const { written } = ENCODER.encodeInto(message, this.#input.subarray(HASH_BYTES));
    return wordAt(sha256(this.#input.subarray(0, HASH_BYTES + written)), 0);
  }
}

/** Sorts the names in all objects, because tools that rewrite JSON change their order. */
function ordered(value: Json): Json {
  if (typeof value !== "object" || value === null) return value;
  return Array.isArray(value) ? value.map(ordered) : { pairs: orderedPairs(Object.entries(value)) };
}

function orderedPairs(pairs: readonly [string, Json][]): Json {
  return pairs.toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([name, value]) => [name, ordered(value)]);
}
