/** A team whose batches are slow gets little of the keeper's thread, but only while others need it. */
import type { SessionPort } from "@lattice/sync";
import { FakeClock } from "@lattice/testkit";
import { expect, it } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { AT_WORK_MS, PAUSE_CREDIT_MS, PAUSE_FACTOR_MAX, SHORT_BATCH_MS } from "../../src/limits.ts";
import { Pacing } from "../../src/pacing.ts";

const BATCH = { bodies: [], signatures: [] };

function twoTeams() {
  const [clock, slowMs] = [new FakeClock(), [] as number[]];
  const pacing = new Pacing(clock);
  const [large, small] = ["busy", "quiet"].map((team) => pacing.pacerOf(team, (ms) => slowMs.push(ms)));
  const sessionOf = (isAdmin: boolean) => partOf<SessionPort>({ store: { roster: { can: () => isAdmin } } });
  const [busy, admin, quiet] = [large!(sessionOf(false)), large!(sessionOf(true)), small!(sessionOf(false))];
  const work = (ms: number, gate = busy) => {
    expect(gate.screen!(BATCH)).toBe(true);
    clock.advance(ms);
    gate.onTaken!([]);
  };
  return {
    clock,
    slowMs,
    work,
    admin,
    gate: busy,
    busy: () => busy.screen!(BATCH),
    quiet: () => work(0, quiet),
  };
}

it.each([
  [SHORT_BATCH_MS, 2 * SHORT_BATCH_MS],
  [500, 1_000],
  [2_000, 2_000 * PAUSE_FACTOR_MAX - PAUSE_CREDIT_MS],
])(
  "a first batch of %i ms earns a pause of %i ms, in which another team goes on",
  async (tookMs, pauseMs) => {
    const { clock, slowMs, work, busy, quiet } = twoTeams();
    work(tookMs);
    clock.advance(pauseMs - 1);
    quiet();
    const waiting = busy();
    expect(waiting).not.toBe(true);
    clock.advance(1);
    expect([await waiting, slowMs]).toEqual([true, tookMs > 1_000 ? [tookMs] : []]);
  },
);

it("slow batches use up the credit, and the pause ends when no other team is at work", async () => {
  const { clock, work, busy, quiet } = twoTeams();
  for (let count = 0; count < 4; count++) work(500);
  clock.advance(60_000);
  quiet();
  const waiting = busy();
  expect(waiting).not.toBe(true);
  clock.advance(AT_WORK_MS);
  expect(await waiting).toBe(true);
});

it("the pause of a reader holds up no admin, and ends with its session", async () => {
  const { work, admin, gate, busy, quiet } = twoTeams();
  work(2_000);
  quiet();
  work(1, admin);
  const waiting = busy();
  gate.close!();
  expect(await waiting).toBe(false);
});
