/**
 * Compares our answers with etcd's recorded ones. `pnpm compat` compares more, with a running etcd.
 */
import { expect, it } from "vitest";
import { LocalCluster } from "../../harness/clusters/local-cluster.ts";
import { allowedDifferences } from "./allowed-differences.ts";
import { compare } from "./compare.ts";
import { probes } from "./probes/all.ts";
import { readRecorded } from "./recorded.ts";
import { report } from "./report.ts";
import { runScript } from "./run-script.ts";
import { npmEtcd3 } from "./scripts/programs.ts";
import { NAMES } from "./side.ts";

const { version, transcripts } = readRecorded();

it.each(probes)(`$name answers as ${version} does`, async (probe) => {
  const { transcript, failure } = await runScript(probe, LocalCluster.start(NAMES));
  expect(failure).toBeUndefined();
  const comparison = compare(probe.name, transcripts[probe.name]!, transcript, allowedDifferences["3.5"]);
  const open = comparison.differences.filter(({ allowed }) => allowed === undefined);
  expect(open.length, report([comparison], ["etcd", "lattice"])).toBe(0);
  expect(comparison.exchangeCount).toBeGreaterThan(20);
});

it("npm's etcd3 does with Lattice what it does with etcd", async () => {
  const { transcript, failure } = await runScript(
    { name: "npm-etcd3", run: npmEtcd3 },
    LocalCluster.start(NAMES),
  );
  expect(failure).toBeUndefined();
  const [exchange] = transcript;
  // The program reached its last part.
  expect(exchange!.answered).toContain('memory: [2,"42"]');
  expect(exchange!.answered).toContain('leader: "alice"');
  expect(exchange!.answered).not.toContain("exit");
});
