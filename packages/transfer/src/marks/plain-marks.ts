/** Reads the `$base` of release 0.6, which has no key, and holds short values as they are. */
import { fromBase64url, toBase64url } from "@exodus/bytes/base64.js";
import { sha256, toHex, utf8 } from "@lattice/model";
import type { Json, Row } from "../row.ts";
import type { Mark } from "./mark.ts";
import { RowSum, type Share } from "./row-sum.ts";

export interface TableName {
  /** The id of the store. */
  readonly store: string;
  readonly table: string;
}

interface Body {
  readonly origin: string;
  readonly id: string;
  readonly values: Readonly<Record<string, Json>>;
  /** Those of the long values. */
  readonly hashes: Readonly<Record<string, string>>;
  /** The first is the share of the line's own row. */
  readonly marks: readonly string[];
  readonly sum: string;
}

export class PlainMarks {
  readonly #origin: string;
  readonly #sums = new Map<string, RowSum>();

  constructor({ store, table }: TableName) {
    this.#origin = hashOf([store, table]);
  }

  get sums(): Iterable<RowSum> {
    return this.#sums.values();
  }

  read(cell: string): Mark | "foreign" | "damaged" {
    const [, text = ""] = cell.split(".");
    if (cell !== `b1.${text}.${hashOf(text, 6)}`) return "damaged";
    try {
      const body = JSON.parse(new TextDecoder().decode(fromBase64url(text))) as Body;
      if (body.origin !== this.#origin) return "foreign";
      if (!this.#sums.has(body.sum)) this.#sums.set(body.sum, new RowSum(numberOf(body.sum), shareOf));
      this.#sums.get(body.sum)!.add([body.id, numberOf(body.marks[0]!)]);
      return markOf(body);
    } catch {
      // The checksum is right, so another program has made the cell.
      return "damaged";
    }
  }
}

function markOf({ id: own, values, hashes }: Body): Mark {
  const short = Object.entries(values).map(([name, value]) => [name, hashOf(value)] as const);
  const shown = [...short, ...Object.entries(hashes)];
  const hashIn = (column: string): string | undefined =>
    (
      shown.find(([name]) => name === column) ??
      shown.find(([name]) => name.toLowerCase() === column.toLowerCase())
    )?.[1];
  return {
    isOf: (id) => id === own,
    idAmong: (ids) => ids.find((id) => id === own),
    hasShown: (id, column, value) =>
      id === own && hashIn(column) === (value === undefined ? undefined : hashOf(value)),
  };
}

function shareOf({ id, fields, created }: Row): Share {
  const pairs: [string, Json][] = [...fields, ["id", id], ["$created", created ?? ""]];
  const sorted = pairs.toSorted(([a], [b]) => (a < b ? -1 : 1));
  return [id, numberOf(hashOf(id, 6) + hashOf(sorted, 6))];
}

function numberOf(base64url: string): bigint {
  return BigInt(`0x${toHex(fromBase64url(base64url))}`);
}

function hashOf(value: Json, length = 12): string {
  return toBase64url(sha256(utf8(JSON.stringify(value)))).slice(0, length);
}
