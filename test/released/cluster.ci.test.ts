/** Updates a cluster of the previous release member by member while clients write. */
import { describe, expect, it } from "vitest";
import { CURRENT } from "../harness/clusters/programs.ts";
import { effort } from "../harness/effort.ts";
import { expectSameState, startMixedCluster, untilStatus } from "./clusters/mixed-cluster.ts";
import { underLoad } from "./clusters/under-load.ts";
import { playAuth, sendRandomKeyRequests } from "./load/every-request.ts";
import { expectRepaired, expectStatesExchanged } from "./clusters/whole-states.ts";

const LONG = { timeout: 900_000 };

describe("a cluster of the previous release", () => {
  it("agrees with a current member, repairs it, and is downgraded and updated under load", LONG, async () => {
    const mixed = await startMixedCluster();
    const { cluster, released, first, second, third } = mixed;
    await untilStatus(cluster, /\ncluster version 4$/);
    const [theirs, ours] = await playAuth(cluster.addresses);
    expect(ours).toBe(theirs);
    await expectSameState(cluster);
    for (const seed of effort([1], [1, 2, 3])) {
      expect(await sendRandomKeyRequests(cluster.addresses, seed)).toBeGreaterThan(100);
      await expectSameState(cluster);
    }

    await expectStatesExchanged(mixed);
    await expectRepaired(mixed);

    const { run, expectSame } = await underLoad(cluster);
    await run([first, released], [second, CURRENT], [third, CURRENT]);
    await untilStatus(cluster, /\ncluster version 4$/);
    await expectSame();
  });
});
