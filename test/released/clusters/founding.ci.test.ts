/** Members of the previous release and of today found a cluster together. */
import { expect, it } from "vitest";
import { lattice, type ServerProgram } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { CURRENT } from "../../harness/clusters/programs.ts";
import { previousCommand } from "../../harness/releases/index.ts";

it("current members found a cluster with one of the previous release", async () => {
  const released = lattice(previousCommand());
  const program: ServerProgram = {
    name: CURRENT.name,
    command: (options) => (options.seat.name === "n1" ? released : CURRENT).command(options),
  };
  await using cluster = await ProcessCluster.start(3, { program, hasRealTimeout: true });
  expect(cluster.members.map(({ output }) => output.includes("has founded"))).toEqual([false, true, true]);
});
