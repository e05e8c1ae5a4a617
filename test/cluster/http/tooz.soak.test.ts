/**
 * Needs Debian's `python3-tooz`. Its driver for HTTP cannot run with the `python3-etcd3gw` of Debian 12: unpack that
 * of Debian 13, and name its folder in PYTHONPATH.
 *
 * Only soak runs this file, because it needs tooz.
 */
import { expect, test } from "vitest";
import { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { PYTHON, runPython } from "./run-python.ts";

const EXPECTED = `first: True
second: False
after waiting: True
first again: False
released: True
the group exists
members: ['ada', 'bob']
capabilities: {'cores': 4}
members: ['ada']
`;

const FITS_TOOZ = "import etcd3gw, inspect; inspect.signature(etcd3gw.client).parameters['api_path']";

test.for([
  { scheme: "etcd3+http", query: "?api_version=v3", check: `import tooz; ${FITS_TOOZ}` },
  { scheme: "etcd3", query: "", check: "import tooz.drivers.etcd3" },
])("tooz uses locks and groups through $scheme", async ({ scheme, query, check }, { skip }) => {
  skip(versionOf(PYTHON, "-c", check) === undefined, "this driver cannot run here");
  await using cluster = await ProcessCluster.start(1);
  expect(await runPython("tooz-client.py", `${scheme}://${cluster.addresses[0]}${query}`)).toBe(EXPECTED);
});
