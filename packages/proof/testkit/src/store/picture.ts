/**
 * Describes everything that must be equal on all replicas with the same operations, and compares two of them.
 */
import { toHex } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { bytesInWords, inWords } from "../message/in-words.ts";
import { ContractViolation } from "./contract-violation.ts";
import type { MemoryReplica } from "./memory-replica.ts";

export interface Picture {
  readonly of: string;
  readonly digest: string;
  readonly lines: readonly string[];
}

export function pictureOf(replica: MemoryReplica, of: string): Picture {
  const rows = replica.state
    .rows()
    .map(([table, key, value]) => `row ${table} ${bytesInWords(key)} = ${bytesInWords(value)}`);
  const refusals = [...replica.log].flatMap(({ op, bytes }) => {
    const reason = replica.refused.get(toHex(op.id));
    return reason === undefined
      ? []
      : `rejected ${shortForm(op.hash)} ${inWords(op.payload ?? bytes)}: ${reason}`;
  });
  return { of, digest: toHex(replica.state.digest()), lines: [...rows, ...refusals.toSorted()] };
}

export function assertSamePicture(
  a: Picture,
  b: Picture,
  fault = "the same operations give different states",
): void {
  const differ = a.digest !== b.digest || a.lines.join("\n") !== b.lines.join("\n");
  if (!differ) return;
  throw new ContractViolation(
    [fault, `  only ${a.of}:`, ...onlyIn(a, b), `  only ${b.of}:`, ...onlyIn(b, a)].join("\n"),
  );
}

function onlyIn(a: Picture, b: Picture): readonly string[] {
  const lines = a.lines.filter((line) => !b.lines.includes(line)).map((line) => `    ${line}`);
  return lines.length === 0 ? ["    nothing"] : lines;
}
