/** Needs Debian's `python3-etcd3gw`. */
import { expect, test } from "vitest";
import { versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { PYTHON, runPython } from "./run-python.ts";

test("etcd3gw, the library below tooz, uses leases, watches and locks", async ({ skip }) => {
  skip(versionOf(PYTHON, "-c", "import etcd3gw") === undefined, "etcd3gw is not installed");
  await using cluster = await ProcessCluster.start(1);
  const output = await runPython("etcd3gw-client.py", String(cluster.members[0]!.seat.clientPort));
  expect(output).toBe("True False [b'key'] 60\n200000\nDELETE\nTrue False\n");
});
