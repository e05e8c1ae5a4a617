/** The host or the guest of a turn: `side.ts CONTESTANT DIRECTORY`. It runs the steps that its parent sends. */
import { mkdirSync } from "node:fs";
import { ownMs } from "../tables/meters.ts";
import { writeInBulk, type Workload } from "./bulk-write.ts";
import type { Guest, Offer } from "./contestant.ts";
import { contestants } from "./contestants.ts";
import { assertEntries } from "./entries.ts";

export type Steps = typeof steps;
export type Answer = { readonly result: unknown } | { readonly error: string };

const [name, directory] = process.argv.slice(2) as [string, string];
const contestant = contestants.get(name)!;
let guest: Guest;

const steps = {
  async writeAndServe(workload: Workload): Promise<{ offer: Offer; writeMs: number }> {
    const host = await contestant.openHost(directory);
    const { count, elapsedMs } = await writeInBulk(host, workload);
    return { offer: { ...(await host.serve()), count }, writeMs: elapsedMs };
  },
  async openGuest(): Promise<void> {
    guest = await contestant.openGuest(directory);
  },
  async fetch(offer: Offer): Promise<{ syncMs: number; processorMs: number }> {
    const start = performance.now();
    const processorMs = await ownMs(() => guest.fetch(offer));
    return { syncMs: performance.now() - start, processorMs };
  },
  closeGuest: async (): Promise<void> => void (await guest.close()),
  check: (offer: Offer): Promise<void> => assertEntries(contestant.readBack(directory, offer), offer.count),
};

mkdirSync(directory);
process.on("disconnect", () => process.exit());
process.on("message", ([step, argument]: [keyof Steps, never]) => {
  steps[step](argument).then(
    (result) => process.send!({ result } satisfies Answer),
    (error: Error) => process.send!({ error: error.message } satisfies Answer),
  );
});
