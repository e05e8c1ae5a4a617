/**
 * Updates a cluster of each release member by member while clients write.
 */
import { describe, expect, it } from "vitest";
import { CURRENT } from "../harness/clusters/programs.ts";
import { effort, isSoak } from "../harness/effort.ts";
import { RELEASES, sampleOf, type Release } from "../harness/releases/index.ts";
import { expectSameState, startMixedCluster, untilStatus } from "./clusters/mixed-cluster.ts";
import { underLoad } from "./clusters/under-load.ts";
import { playAuth, sendRandomKeyRequests } from "./load/every-request.ts";

/** The status after the first member's update, for the releases with an older cluster version. */
const MIXED_STATUS: Partial<Record<Release, RegExp>> = {
  "0.1": /\ncluster version 1; version 4 waits for n(2, n3|3, n2)$/,
  "0.2": / 0\.2 +version 2$/m,
};

describe("a cluster", () => {
  it.each(sampleOf(RELEASES, ["0.1", "0.2"]))(
    "of release %s handles every request like a current member, and can be updated under load",
    async (release) => {
      const { cluster, second, third } = await startMixedCluster(release);
      await untilStatus(cluster, MIXED_STATUS[release] ?? /\ncluster version 4$/);
      const [theirs, ours] = await playAuth(cluster.addresses);
      expect(ours).toBe(theirs);
      await expectSameState(cluster);
      for (const seed of effort([1], [1, 2, 3])) {
        expect(await sendRandomKeyRequests(cluster.addresses, seed)).toBeGreaterThan(100);
        await expectSameState(cluster);
      }

      const { run, expectSame } = await underLoad(cluster);
      await run([second, CURRENT], [third, CURRENT]);
      await untilStatus(cluster, /\ncluster version 4$/);
      await expectSame();
      // The requests above have run at this cluster version already, unless the update has raised it.
      if (!isSoak && MIXED_STATUS[release] === undefined) return;
      await sendRandomKeyRequests(cluster.addresses, 4);
      await expectSameState(cluster);
    },
  );
});
