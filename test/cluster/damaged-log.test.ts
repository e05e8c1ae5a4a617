/** A real process, because one without sockets and timers ends. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { until } from "../harness/until.ts";
import { lattice, TestCluster, type MemberProcess } from "../../packages/testkit/src/clusters/index.ts";

const LATTICE = join(import.meta.dirname, "../../apps/cli/dist/lattice.js");

it("a member with a damaged log waits for the others to come back", { timeout: 180_000 }, async () => {
  const directory = mkdtempSync(join(tmpdir(), "lattice-damaged-log-"));
  const cluster = await TestCluster.start({ program: lattice(LATTICE), size: 3, directory });
  onTestFinished(async () => {
    await cluster.end();
    rmSync(directory, { recursive: true, force: true });
  });
  const [damaged, ...others] = cluster.members as [MemberProcess, ...MemberProcess[]];
  await Promise.all(cluster.members.map((member) => member.end("SIGKILL")));
  const segment = join(damaged.dataDirectory, "log", "0000000001.raft");
  const bytes = readFileSync(segment);
  bytes[700]! ^= 1;
  writeFileSync(segment, bytes);

  damaged.start();
  await until(() => expect(damaged.output).toContain("asking the cluster to replace"));
  for (const member of others) member.start();
  const outcome = () => (damaged.isRunning ? damaged.output : `exit ${damaged.ending}`);
  await until(() => expect(outcome()).toMatch(/continues as the new member|^exit/));
  expect(outcome()).toContain("continues as the new member");
});
