/** How long a quiet team waits for its keeper: alone, beside a busy team, beside a hostile one, and during backups. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { utf8 } from "@lattice/model";
import { keeperToken, reachKeeper } from "@lattice/runtime/keeper";
import { KeeperDaemon } from "../../test/harness/daemons/keeper-daemon.ts";
import { report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { openMember } from "./open-member.ts";

const WRITE_COUNT = Number(process.env["BENCH_WRITE_COUNT"] ?? 500);
const PAUSE_MS = 30;

export function benchNeighbours(): Promise<void> {
  return withScratch(async (directory) => {
    const dataDirectory = join(directory, "keeper");
    const keeper = new KeeperDaemon({ directory: dataDirectory });
    await keeper.start("--backup", join(directory, "backup"));
    try {
      const tokenOf = (account: string): string =>
        keeperToken({ dataDirectory, account, quotaBytes: 2 ** 40 });
      await using quiet = await openMember(join(directory, "quiet"));
      const { node } = quiet;
      const root = (await node.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true }))
        .store!;
      await (await node.keepers()).add(root, { token: tokenOf("quiet") });
      const write = async (): Promise<void> => {
        await root.state!.call("put", { key: utf8("key"), value: utf8("value") });
        await quiet.client.store.wait({ store: "team", members: ["keeper"], timeoutMs: 60_000n });
      };
      await measure(write);
      const alone = await measure(write);
      const compare = (what: string, ms: number): void =>
        report(
          `p99 of a confirmed write: alone, ${what}`,
          `${alone.toFixed(0)}, ${ms.toFixed(0)} ms: ${(ms / alone).toFixed(1)} ×`,
          "≤ 3 ×",
        );
      for (const kind of ["busy", "hostile"]) {
        const neighbour = fork(join(import.meta.dirname, "neighbour.ts"), [
          kind,
          join(directory, kind),
          tokenOf(kind),
        ]);
        await once(neighbour, "message");
        compare(`beside a ${kind} team`, await measure(write));
        await once((neighbour.kill(), neighbour), "exit");
        if (kind === "busy")
          compare("during backups", await duringBackups(dataDirectory, () => measure(write)));
      }
    } finally {
      await keeper.stop();
    }
  });
}

async function measure(write: () => Promise<void>): Promise<number> {
  const times: number[] = [];
  for (let at = 0; at < WRITE_COUNT; at++) times.push(await setTimeout(PAUSE_MS).then(() => timed(write)));
  return times.sort((a, b) => a - b)[Math.floor(0.99 * (WRITE_COUNT - 1))]!;
}

async function duringBackups(dataDirectory: string, work: () => Promise<number>): Promise<number> {
  const state = { isOver: false };
  const backUp = async (): Promise<void> => {
    while (!state.isOver) await reachKeeper(dataDirectory).backUp();
  };
  const [ms] = await Promise.all([work().finally(() => (state.isOver = true)), backUp()]);
  return ms;
}
