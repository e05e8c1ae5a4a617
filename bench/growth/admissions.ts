/** What a change of the members costs the only thread of a keeper, in a small team and in one with thousands of keys. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { utf8 } from "@lattice/model";
import { keeperToken } from "@lattice/runtime/keeper";
import { KeeperDaemon } from "../../test/harness/daemons/keeper-daemon.ts";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { FLOOD_KEY_COUNT, keyFloodIn } from "../encryption/key-flood.ts";
import { openMember } from "../encryption/open-member.ts";

const FEW_COUNT = 40;
const ROUNDS = 15;

export function benchAdmissions(): Promise<void> {
  return withScratch(async (directory) => {
    const dataDirectory = join(directory, "keeper");
    const keeper = new KeeperDaemon({ directory: dataDirectory });
    await keeper.start();
    try {
      await using member = await openMember(join(directory, "member"));
      const { node, client } = member;
      const root = (await node.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true }))
        .store!;
      const token = keeperToken({ dataDirectory, account: "bench", quotaBytes: 2 ** 40 });
      await (await node.keepers()).add(root, { token });
      const admit = await keyFloodIn(root);
      // The keeper confirms the put only after it has handled the change before it.
      const keeperMs = async (change: () => Promise<unknown>): Promise<number> => {
        const beforeMs = mainThreadMs(keeper.pid);
        await change();
        await root.state!.call("put", { key: utf8("key"), value: utf8("value") });
        await client.store.wait({ store: "team", members: ["keeper"], timeoutMs: 60_000n });
        return mainThreadMs(keeper.pid) - beforeMs;
      };
      const medianMs = async (change: () => Promise<unknown>): Promise<number> => {
        const times: number[] = [];
        for (let round = 0; round < ROUNDS; round++) times.push(await keeperMs(change));
        return median(times);
      };
      const measureAfter = async (keyCount: number): Promise<Record<string, number>> => {
        await keeperMs(() => admit(keyCount));
        return {
          "a new device": await medianMs(() => admit(1)),
          "an invite": await medianMs(() => client.store.invite({ store: "team" })),
        };
      };
      const few = await measureAfter(FEW_COUNT);
      const many = await measureAfter(FLOOD_KEY_COUNT - FEW_COUNT);
      const sizes = `${FEW_COUNT}, ${FLOOD_KEY_COUNT.toLocaleString("en")} keys`;
      for (const [what, fewMs] of Object.entries(few))
        report(
          `${sizes}, keeper's thread: ${what}`,
          `${fewMs.toFixed(0)}, ${many[what]!.toFixed(0)} ms`,
          "≤ 50 ms",
        );
    } finally {
      await keeper.stop();
    }
  });
}

/** The processor time so far, which Linux counts in nanoseconds. */
function mainThreadMs(pid: number): number {
  return Number(readFileSync(`/proc/${pid}/schedstat`, "utf8").split(" ")[0]) / 1e6;
}
