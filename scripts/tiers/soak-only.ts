/** The only test files that CI does not run, each with its reason. Make a test cheaper before you add it here. */

export type SoakReason = "takes over two minutes alone" | `needs ${string}`;

const TOO_LONG: SoakReason = "takes over two minutes alone";

/** In alphabetical order. */
export const SOAK_ONLY: Readonly<Record<string, SoakReason>> = {
  "packages/proof/sim/test/mutants/mutants.test.ts": TOO_LONG,
  "test/bindings/expo.test.ts": TOO_LONG,
  "test/bindings/native.test.ts": "needs Swift and Kotlin",
  "test/cluster/http/patroni.test.ts": "needs Patroni",
  "test/cluster/http/tooz.test.ts": "needs tooz",
  "test/cluster/kubernetes/kubernetes.test.ts": "needs kube-apiserver",
  "test/fleet/chaos.test.ts": TOO_LONG,
  "test/fresh-clone/first-command.test.ts": TOO_LONG,
  "test/fresh-clone/node-26.test.ts": TOO_LONG,
  "test/keeper/in-fleet/accounts.test.ts": TOO_LONG,
  "test/keeper/in-fleet/apps.test.ts": TOO_LONG,
  "test/keeper/in-fleet/teams.test.ts": TOO_LONG,
  "test/packaging/registry.test.ts": TOO_LONG,
  "test/platforms/macos.test.ts": TOO_LONG,
  "test/platforms/windows-packing.test.ts": "needs Wine",
  "test/platforms/windows.test.ts": "needs Wine",
};
