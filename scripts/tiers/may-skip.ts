/** The only tests that may skip. Any other fails its tier, so a missing program never goes unnoticed. */
import { relative } from "node:path";
import { toSlashes } from "../run.ts";

/** Each is a file and the full name of a test. */
const MAY_SKIP: readonly string[] = [
  // No permission of a file stops root. They run for every other user.
  "apps/cli/test/doctor.ci.test.ts: node doctor reports a directory that it has no permission to read (skipped for root)",
  "packages/storage/test/faults/damage.ci.test.ts: opening rejects a file without read permission",
  "apps/cli/test/nodes/bad-directory.ci.test.ts: LATTICE_DATA must be writable",
  // Debian's etcd3gw is too old for Debian's tooz. Other tests run each of the two.
  "test/cluster/http/tooz.soak.test.ts: tooz uses locks and groups through etcd3+http",
  // Their data belongs to another project.
  "packages/proof/check/test/porcupine-data.test.ts: Jepsen's logs of etcd exist",
  "packages/proof/check/test/porcupine-data.test.ts: logs of a map exist",
];

interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[];
  }[];
}

/** Lists the other skipped tests in a JSON report of vitest. */
export function wronglySkipped(report: string, root: string): string[] {
  return (JSON.parse(report) as Report).testResults
    .flatMap(({ name, assertionResults }) =>
      assertionResults
        .filter(({ status }) => status !== "passed" && status !== "failed")
        .map(({ fullName }) => `${toSlashes(relative(root, name))}: ${fullName}`),
    )
    .filter((test) => !MAY_SKIP.includes(test));
}
