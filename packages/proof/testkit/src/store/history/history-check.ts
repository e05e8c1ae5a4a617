/**
 * Checks that new code gives earlier writes their earlier results.
 *
 * The check only adds to its file, and only outside CI: a version that is missing, or values of `read` that the author has
 * deleted. No option replaces a record, because a habit such as `vitest -u` would then accept the very change that it must find.
 */
import { dirname, resolve } from "node:path";
import { isJsonStoreType, type StoreType } from "@lattice/store";
import { expect } from "vitest";
import { ContractViolation } from "../contract-violation.ts";
import type { StoreUnderTest } from "../store-under-test.ts";
import { readHistoryFile, writeHistoryFile, type RecordedVersion } from "./history-file.ts";
import { generateHistories, replayHistory, type Replayed } from "./recorded-history.ts";
import { assertSameResults } from "./same-results.ts";

/** Most services set the first. Jenkins and TeamCity set the second, and Azure sets the third. */
const CI_VARIABLES = ["CI", "BUILD_NUMBER", "TF_BUILD"];

export async function checkHistory(under: StoreUnderTest): Promise<void> {
  const { type } = under;
  const path = pathOf(under);
  const versions = { ...readHistoryFile(path, type.type).versions };
  const added: string[] = [];
  for (const [name, recorded] of Object.entries(versions)) {
    const version = Number(name);
    if (version > type.schema)
      throw new ContractViolation(
        `${path} has version ${version} of ${type.type}, but this code is version ${type.schema}: restore the later version, ` +
          `or delete "${version}" from the file if nobody has used it`,
      );
    const replays = await Promise.all(
      recorded.histories.map(({ writes }) => replayHistory(type, version, writes)),
    );
    assertSameResults({ type, path, version, recorded, replays, layout: layoutOf(type, version) });
    if (recorded.read !== undefined || !isJsonStoreType(type)) continue;
    versions[name] = { ...recorded, read: replays.map(({ read }) => read) };
    added.push(`"read" of version ${version}`);
  }
  if (versions[type.schema] === undefined) {
    versions[type.schema] = await recordVersion(under);
    added.push(`version ${type.schema}`);
  }
  if (added.length === 0) return;
  const what = `${added.join(" and ")} of ${type.type}`;
  if (isCi())
    throw new ContractViolation(`${path} lacks ${what}: run this test outside CI, and commit the file`);
  writeHistoryFile(path, { type: type.type, versions });
  // oxlint-disable-next-line no-console
  console.info(`Recorded ${what} in ${path}. Commit this file.`);
}

/** The path starts at the test file, so that it does not depend on the folder from which the tests run. */
function pathOf({ history }: StoreUnderTest): string {
  if (typeof history !== "string" || history === "")
    throw new ContractViolation('history must be the path of a file, such as "seats.history.json"');
  return resolve(dirname(expect.getState().testPath ?? "."), history);
}

async function recordVersion(under: StoreUnderTest): Promise<RecordedVersion> {
  const { type } = under;
  const histories = await generateHistories(under);
  const replays: Replayed[] = await Promise.all(
    histories.map((writes) => replayHistory(type, type.schema, writes)),
  );
  return {
    layout: layoutOf(type, type.schema),
    read: isJsonStoreType(type) ? replays.map(({ read }) => read) : undefined,
    histories: replays.map(({ digest, writes }) => ({ digest, writes })),
  };
}

function layoutOf(type: StoreType, version: number): number {
  return type.layoutOf?.(version) ?? type.layout ?? 1;
}

function isCi(): boolean {
  return CI_VARIABLES.some((name) => !["", "0", "false"].includes(process.env[name] ?? ""));
}
