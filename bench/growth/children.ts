/** Measures how the work in a team of two devices grows with the number of its child stores. Both run in this process. */
import { join } from "node:path";
import { kvstore } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { folderDevice } from "@lattice/runtime";
import { LOOPBACK } from "../encryption/open-member.ts";
import { processorMs } from "../encryption/processor-ms.ts";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";

const FEW_COUNT = 20;
const MANY_COUNT = Number(process.env["BENCH_CHILD_COUNT"] ?? 200);
const ROUNDS = 9;
const ENTRY = { key: utf8("key"), value: utf8("value") };

export function benchChildren(): Promise<void> {
  return withScratch(async (directory) => {
    const deviceOf = (name: string): ReturnType<typeof folderDevice> =>
      folderDevice(join(directory, name), { listen: LOOPBACK, discovery: false, portMapping: false });
    await using team = await deviceOf("host").create("team", { type: kvstore });
    await using _guest = await deviceOf("guest").join(await team.invite(), { type: kvstore });
    let childCount = 0;
    const addChild = async (): Promise<void> => {
      await using child = await team.createChild(`child ${childCount++}`, { type: kvstore });
      await child.client.put(ENTRY);
    };
    const put = async (): Promise<void> => {
      await team.client.put(ENTRY);
      await team.confirmed();
    };
    const invite = async (): Promise<void> => {
      await team.invite();
      await team.confirmed();
    };
    const measureWith = async (count: number): Promise<Record<string, number>> => {
      while (childCount < count - FEW_COUNT) await addChild();
      await team.confirmed();
      const addMs = await processorMs(async () => {
        while (childCount < count) await addChild();
        await team.confirmed();
      });
      return {
        "a new child": addMs / FEW_COUNT,
        "a confirmed put": await medianMs(put),
        "a confirmed invite": await medianMs(invite),
      };
    };
    const few = await measureWith(FEW_COUNT);
    const many = await measureWith(MANY_COUNT);
    for (const [what, fewMs] of Object.entries(few)) {
      const manyMs = many[what]!;
      const figure = `${fewMs.toFixed(0)}, ${manyMs.toFixed(0)} ms: ${(manyMs / fewMs).toFixed(1)} ×`;
      report(`${FEW_COUNT}, ${MANY_COUNT} children, processor: ${what}`, figure, "≤ 2 ×");
    }
  });
}

async function medianMs(work: () => Promise<void>): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) times.push(await processorMs(work));
  return median(times);
}
