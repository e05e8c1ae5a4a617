import { VERSION } from "@lattice/model/internal/version";
import { serveGrpc } from "@lattice/rpc";
import { expect, onTestFinished, test, vi } from "vitest";
import { fakeHandlers } from "../../../../test/harness/nodes/fake-handlers.ts";
import { socketPath } from "../../src/data-directory.ts";
import { systemNodeAccess } from "../../src/node-access.ts";
import { run, temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

test.each(["0.6.0", "9.0.0"])(
  "a command only asks a node of %s for its version, and says what to restart",
  async (version) => {
    const data = temporaryDirectory();
    // Any other call would fail as unimplemented.
    const handlers = fakeHandlers({ node: { getStatus: async () => ({ version, pid: 4242 }) } });
    const server = await serveGrpc({ socketPath: socketPath(data), handlers });
    onTestFinished(() => server.close());
    const options = { env: { LATTICE_DATA: data }, access: systemNodeAccess, input: "store create --root\n" };
    const advice = `the running node is Lattice ${version}, and this command is ${VERSION}: stop process 4242 with`;
    for (const line of ["store create notes --root", "get key", "-", "node doctor"]) {
      const { code, out, err } = await run(line.split(" "), options);
      expect([code, out + err]).toEqual([1, expect.stringContaining(advice)]);
    }
  },
);

test("the check does not wait until all stores are open", async () => {
  const { runtime } = await RealNode.serving("ann");
  using started = vi.spyOn(runtime.node, "whenStarted");
  await (await systemNodeAccess.connect(runtime.dataDirectory)).close();
  expect(started).not.toHaveBeenCalled();
});
