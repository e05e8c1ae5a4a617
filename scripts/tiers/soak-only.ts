/** The only test files that CI does not run, each with its reason. Make a test cheaper before you add it here. */

const TOO_LONG = "takes over two minutes alone";
/** The same CI takes twice as long on some machines, and must end within its limit on those too. */
const NO_TIME = "is one of the longest, for which CI has no time on a slow machine";

export type SoakReason = typeof TOO_LONG | typeof NO_TIME | `needs ${string}`;

/** In alphabetical order. */
export const SOAK_ONLY: Readonly<Record<string, SoakReason>> = {
  "apps/cli/test/spreadsheets/libreoffice.test.ts": "needs LibreOffice",
  "packages/proof/sim/test/mutants/mutants.test.ts": TOO_LONG,
  "test/bindings/expo.test.ts": TOO_LONG,
  "test/bindings/native.test.ts": "needs Swift and Kotlin",
  "test/cluster/http/patroni.test.ts": "needs Patroni",
  "test/cluster/http/tooz.test.ts": "needs tooz",
  "test/cluster/kubernetes/kubernetes.test.ts": "needs kube-apiserver",
  "test/fleet/chaos.test.ts": TOO_LONG,
  "test/fleet/lost-team.test.ts": NO_TIME,
  "test/fleet/rolling-update.test.ts": NO_TIME,
  "test/fresh-clone/first-command.test.ts": TOO_LONG,
  "test/fresh-clone/node-26.test.ts": TOO_LONG,
  "test/keeper/in-fleet/accounts.test.ts": TOO_LONG,
  "test/keeper/in-fleet/apps.test.ts": TOO_LONG,
  "test/keeper/in-fleet/teams.test.ts": TOO_LONG,
  "test/packaging/image/image.test.ts": NO_TIME,
  "test/packaging/registry.test.ts": TOO_LONG,
  "test/platforms/bun.test.ts": NO_TIME,
  "test/platforms/macos.test.ts": TOO_LONG,
  "test/platforms/windows-packing.test.ts": "needs Wine",
  "test/platforms/windows.test.ts": "needs Wine",
  "test/released/clusters/repairs-and-downgrades.test.ts": NO_TIME,
  "test/web/tracker/inspector.test.ts": NO_TIME,
};
