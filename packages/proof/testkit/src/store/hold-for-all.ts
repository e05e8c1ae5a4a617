/** Tests a property with random cases and describes a failure in words. */
import { randomInt } from "node:crypto";
import type { StoreType } from "@lattice/store";
import * as fc from "fast-check";
import { RUNS_DEFAULT } from "../limits.ts";
import { inWords } from "../message/in-words.ts";
import { ContractViolation, errorInWords } from "./contract-violation.ts";
import type { MemoryOp } from "./memory-op.ts";
import { writeOps, type OpNode } from "./op-dag.ts";
import type { StoreUnderTest } from "./store-under-test.ts";

/** Throws a `ContractViolation` with the smallest failing case and the seed that repeats it. */
export async function holdForAll<Client, Case extends { readonly nodes: readonly OpNode<Client>[] }>(
  under: StoreUnderTest<Client>,
  cases: fc.Arbitrary<Case>,
  property: (found: Case) => void | Promise<void>,
): Promise<void> {
  const { type, runs = RUNS_DEFAULT, seed = fc.readConfigureGlobal().seed ?? randomInt(2 ** 31) } = under;
  // Versions 4 and 5 of fast-check share no way to get the failing case. It shrinks that, so the last is the smallest.
  let failure: { readonly found: Case; readonly error: unknown } | undefined;
  const recording = fc.asyncProperty(cases, async (found) => {
    try {
      await property(found);
    } catch (error) {
      if (!fc.PreconditionFailure.isFailure(error)) failure = { found, error };
      throw error;
    }
  });
  await fc.assert(recording, { numRuns: runs, seed }).catch((error: unknown) => {
    if (failure === undefined) throw error;
  });
  if (failure === undefined) return;
  const { found, error } = failure;
  const { nodes } = found;
  const reason = error instanceof ContractViolation ? error.message : `it threw ${errorInWords(error)}`;
  throw new ContractViolation(
    [
      `${type.type} breaks the contract of store types: ${reason}`,
      ...(nodes.length === 0
        ? ["The store has no operations in this case."]
        : [`The smallest failing case has ${nodes.length} operations:`, ...nodesInWords(type, nodes)]),
      `To repeat these cases, pass this option to describeStore: seed: ${seed}`,
    ].join("\n"),
    { cause: error },
  );
}

function nodesInWords<Client>(type: StoreType<Client>, nodes: readonly OpNode<Client>[]): readonly string[] {
  let ops: readonly MemoryOp[];
  try {
    ops = writeOps(type, nodes);
  } catch {
    // The caller reports that failure.
    return ["  (the failure occurs while the operations are created)"];
  }
  const hasVersions = ops.some(({ op }) => op.schema !== type.schema);
  return nodes.map(({ index, author, timeMs, parents }) => {
    const { payload, schema } = ops[index]!.op;
    const knows = parents.length === 0 ? "nothing" : parents.map((parent) => `#${parent}`).join(" and ");
    const what = payload === undefined ? `invalid payload ${inWords(ops[index]!.bytes)}` : inWords(payload);
    const version = hasVersions ? ` in version ${schema}` : "";
    return `  #${index} by ${author}${version} at ${timeMs} ms, after ${knows}: ${what}`;
  });
}

export function orderInWords(order: readonly { readonly index: number }[]): string {
  return order.map(({ index }) => `#${index}`).join(" ");
}
