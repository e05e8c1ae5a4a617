/** Random reducers give the state of a naive replay on all members, with late writes, forks, cuts and restarts. */
import { equalBytes, toHex, type Intention } from "@lattice/model";
import { defineOrderedStore, type JsonState, type JsonStoreType } from "@lattice/store";
import { fuzzRuns, seededRandom } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { picture } from "../../../../test/harness/stores/picture.ts";
import { memoryLog, memoryState, type Forged } from "../../../../test/harness/stores/world.ts";
import type { Offered, Replica } from "../../src/index.ts";
import { deliver, type Random } from "../oracle.ts";
import { ann, anyOp, ben, OrderedTeam, phone } from "./ordered-team.ts";
import { anyProgram, naiveReplay, reducerOf, type Reducer, type Written } from "./random-reducer.ts";

it("random reducers give the state of a naive replay on all members", async () => {
  await fc.assert(
    fc.asyncProperty(anyProgram, fc.nat(), fc.integer({ min: 1, max: 100 }), async (program, seed, count) => {
      const apply = reducerOf(program);
      const read = (state: Pick<JsonState, "entries">) => Object.fromEntries(state.entries());
      const type = defineOrderedStore({ type: "test:random", op: anyOp, apply, read });
      const team = new OrderedTeam(type);
      const random = seededRandom(seed);
      const { forged, counting } = randomHistory(team, { random, count, apply });
      const expected = naiveReplay(counting);
      const copies = [1, 5, 200].map((batchMax) => {
        const replica = team.copy();
        for (const batch of deliver(forged, random, { duplicates: true, tipSigned: false, batchMax }))
          replica.ingest(batch);
        return replica;
      });
      copies.push(team.copy(...forged.map((each) => [each])));
      for (const batchMax of [3, 200]) {
        const batches = deliver(forged, random, { duplicates: true, tipSigned: false, batchMax });
        copies.push(await interruptedCopy(team, { type: inTinySlices(type, random), batches, random }));
      }
      const rebuilt = team.copy(forged);
      rebuilt.projection.clear();
      for (const copy of [...copies, rebuilt]) {
        expect(picture(copy)).toEqual(picture(copies[0]!));
        expect(team.valueIn(copy)).toEqual(expected.value);
        const refused = Array.from(copy.projection.app.table("refused").range(), ([id]) => toHex(id));
        expect(refused).toEqual(expected.refused);
      }
    }),
    fuzzRuns(80),
  );
});

/** Each slice of a replay ends after a few rows. */
function inTinySlices(type: JsonStoreType, random: Random): JsonStoreType {
  const ordering = type.ordering!;
  const settle: typeof ordering.settle = (tx, onFault) => {
    let left = 1 + random(12);
    return ordering.settle(tx, onFault, {
      get isSpent() {
        return left <= 0;
      },
      spendOnRow: () => void (left -= 1),
    });
  };
  return { ...type, ordering: { ...ordering, settle } };
}

/** Batches, restarts and crashes come between the slices. Whenever the state can be read, it must be a whole one. */
async function interruptedCopy(
  team: OrderedTeam,
  { type, batches, random }: { type: JsonStoreType; batches: Iterable<readonly Offered[]>; random: Random },
): Promise<Replica> {
  const log = memoryLog(team.world);
  let state = memoryState(type);
  let replica = team.world.replica({ type, log, state });
  for (const batch of [team.founding, ...batches]) {
    replica.ingest(batch);
    for (let left = random(8); left > 0; left--) {
      replica.catchUp();
      if (random(3) === 0) await state.flush();
      if (random(4) > 0) continue;
      if (random(2) === 0) state = state.crash();
      replica = team.world.replicaBeforeCatchUp({ type, log, state });
      // A store folds the system ops before it opens.
      while (replica.projection.isSystemBehind) replica.catchUp();
    }
    if (replica.gate.check("read") === undefined)
      expect(replica.projection.app.table("replay").count()).toBe(0);
  }
  return replica;
}

/** Each device has its own clock, and sometimes forks. `counting` lacks the writes that a removal cuts. */
function randomHistory(
  team: OrderedTeam,
  { random, count, apply }: { random: Random; count: number; apply: Reducer },
) {
  const forged: Forged[] = [];
  let counting: Written[] = [];
  for (const signer of [ann, phone, ben]) {
    const chain = [team.tipOf(signer)];
    const own: Written[] = [];
    for (let ms = 0, left = random(count) / 2; left >= 0; left--, ms += random(9)) {
      const op = { key: `k${random(4)}`, n: random(1000) };
      const made = team.write(signer, op, ms, random(8) === 0 ? chain[random(chain.length)] : chain.at(-1));
      // A fork can repeat a write exactly.
      if (chain.some(({ id }) => equalBytes(id, made.intention.id))) continue;
      chain.push(made.intention);
      own.push({ signer, intention: made.intention, op, apply });
      forged.push(made);
    }
    const kept = random(3) === 0 ? chain[random(chain.length)] : undefined;
    if (kept !== undefined) forged.push(team.remove(signer, kept));
    const isKept = (intention: Intention, at: Intention | undefined): boolean =>
      at !== undefined &&
      (at === intention ||
        isKept(
          intention,
          chain.find(({ id }) => equalBytes(id, at.storePrev)),
        ));
    counting = [...counting, ...own.filter(({ intention }) => kept === undefined || isKept(intention, kept))];
  }
  return { forged, counting };
}
