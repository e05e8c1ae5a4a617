/**
 * The contract suite for store types. The contract is documented at `StoreDefinition` in @lattice/store and
 * in docs/build/store-types.md.
 *
 * Each check is a function that throws a `ContractViolation`, and `describeStore` registers them as tests.
 * The suite cannot check that a type does what its author intended. Write separate tests for that.
 */
import { isJsonStoreType, type JsonStoreType, type StoreType } from "@lattice/store";
import type * as fc from "fast-check";
import { describeChecks, type Checks } from "../check.ts";
import {
  checkAmbientUse,
  checkDeterminism,
  checkHostileOps,
  checkOpsCount,
  checkSynchrony,
  checkTables,
} from "./apply-checks.ts";
import { checkCommands, checkDefinition, checkQueries } from "./method-checks.ts";
import { isPrunable } from "./memory-snapshot.ts";
import { methodsOf } from "./method-call.ts";
import { checkHistory } from "./history/history-check.ts";
import { checkIds } from "./id-checks.ts";
import { checkIndexes } from "./index-checks.ts";
import { encodeInAnyVersion } from "./op-versions.ts";
import { checkConvergence, checkRebuild, checkRevocation, checkSnapshot } from "./order-checks.ts";
import { checkCheckpoints, checkObsoleteRows } from "./pruning-checks.ts";
import { checkRoles, checkUndo } from "./role-checks.ts";
import type { StoreSuiteOptions, StoreUnderTest, Writing } from "./store-under-test.ts";
import { checkStreams } from "./streams/stream-checks.ts";

export function describeStore<Client>(type: StoreType<Client>, options: StoreSuiteOptions<Client>): void {
  const under = { ...options, ...(isJsonStoreType(type) && encoded(type, options)), type };
  describeChecks(`${type.type} as a store type`, storeChecks(under), under);
}

/**
 * The operations of a JSON type are given as plain objects, and are also the requests of its command. So are the
 * arguments of its queries.
 */
function encoded<Client>(type: JsonStoreType, options: StoreSuiteOptions<Client>): StoreSuiteOptions<Client> {
  const { json, methods } = type;
  const ops = encodedWith((op) => encodeInAnyVersion(type, op), options.ops);
  const requests = Object.entries(options.requests ?? {}).map(([name, given]) => {
    const isQuery = name !== "read" && methods.get(name)?.kind === "query";
    return [name, isQuery ? encodedWith((args) => json.encodeArgs(name, args), given) : given] as const;
  });
  return { ops, requests: { submit: ops, ...Object.fromEntries(requests) } };
}

function encodedWith<Client>(
  encode: (value: unknown) => object,
  writings: fc.Arbitrary<Writing<Client>>,
): fc.Arbitrary<Writing<Client>> {
  return writings.map((writing): Writing<Client> =>
    typeof writing === "function"
      ? (...given: unknown[]) => encode(Reflect.apply(writing, undefined, given))
      : encode(writing),
  );
}

export function storeChecks(under: StoreUnderTest): Checks<StoreUnderTest> {
  const has = (kind: "query" | "command" | "stream"): boolean => methodsOf(under, kind).length > 0;
  return {
    "has valid names and a handler for every method": checkDefinition,
    "has operations with an effect": checkOpsCount,
    "reaches the same state and rejections in every causal order": checkConvergence,
    "gives the same rows and events every time": checkDeterminism,
    "applies operations without clock, randomness or event loop": checkAmbientUse,
    "applies operations synchronously": checkSynchrony,
    "uses only declared tables": checkTables,
    "rejects malicious payloads without other effects": checkHostileOps,
    "can be rebuilt from its log, even if that is interrupted": checkRebuild,
    "continues from a snapshot": checkSnapshot,
    "reaches the same state without a revoked author": checkRevocation,
    "reaches the same state in every causal order with mixed roles and cut operations": checkRoles,
    "replaces the ids in its payloads when they change": checkIds,
    ...(under.history !== undefined && { "gives its recorded histories the same results": checkHistory }),
    ...(under.type.undo !== undefined && {
      "undoes operations as if they had never been applied": checkUndo,
    }),
    ...(under.type.indexes !== undefined && {
      "can rebuild its indexes from its other tables": checkIndexes,
    }),
    ...(isPrunable(under.type) && {
      "reaches the same state if checkpoints replace its old operations": checkCheckpoints,
      ...(under.type.isObsolete !== undefined && {
        "shows the same content without its obsolete rows": checkObsoleteRows,
      }),
    }),
    ...(has("query") && { "does not write in queries, and repeats their answers": checkQueries }),
    ...(has("command") && {
      "writes valid operations in commands, or fails with a clear error": checkCommands,
    }),
    ...(has("stream") && {
      "begins streams with the current state, and cleans up at their end": checkStreams,
    }),
  };
}
