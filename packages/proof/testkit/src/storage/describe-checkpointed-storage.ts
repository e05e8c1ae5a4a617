/**
 * The contract suite for storages that write to disk only in checkpoints. They must also pass
 * `describeStorage`.
 */
import { describeChecks, type Checks } from "../check.ts";
import { checkpointChecks } from "./checkpoint-checks.ts";
import { checkpointUseChecks } from "./checkpoint-use.ts";
import type { CheckpointedStorageUnderTest } from "./storage-under-test.ts";
import { viewChecks } from "./view-checks.ts";

export function describeCheckpointedStorage(name: string, under: CheckpointedStorageUnderTest): void {
  describeChecks(name, checkpointedStorageChecks(), under);
}

function checkpointedStorageChecks(): Checks<CheckpointedStorageUnderTest> {
  return { ...checkpointChecks, ...viewChecks, ...checkpointUseChecks };
}
