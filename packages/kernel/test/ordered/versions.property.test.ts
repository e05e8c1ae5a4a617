/** Random reducers in random versions give the state of a naive replay, on members that update and restart at any moment. */
import {
  compareBytes,
  equalBytes,
  hlcFromMs,
  toHex,
  type Hlc,
  type Intention,
  type Signer,
} from "@lattice/model";
import { defineOrderedStore, type JsonState, type JsonStoreType } from "@lattice/store";
import { fuzzRuns, seededRandom } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { app, setSchemaOps } from "../../../../test/harness/stores/ops.ts";
import { picture } from "../../../../test/harness/stores/picture.ts";
import { memoryLog, memoryState, START_MS, type Forged } from "../../../../test/harness/stores/world.ts";
import type { Replica } from "../../src/index.ts";
import { deliver, type Random } from "../oracle.ts";
import { ann, anyOp, ben, OrderedTeam, phone } from "./ordered-team.ts";
import { anyProgram, naiveReplay, reducerOf, type Reducer, type Written } from "./random-reducer.ts";

interface Raise extends Forged {
  readonly version: number;
  /** The empty write that follows it. */
  readonly fence: Forged;
}

/** A link in the chain of one device. */
interface Link {
  readonly intention: Intention;
  /** The version of the latest raise that it builds on. */
  readonly seen: number;
  /** The links before it. */
  readonly past: readonly Link[];
}

const anyReducers = fc.array(anyProgram, { minLength: 2, maxLength: 4 });

it("random reducers in random versions give the state of a naive replay, with restarts and cuts", () => {
  fc.assert(
    fc.property(anyReducers, fc.nat(), fc.integer({ min: 1, max: 60 }), (programs, seed, count) => {
      const reducers = programs.map(reducerOf);
      const types = versionsOf(reducers);
      const team = new OrderedTeam(types[0]!);
      const random = seededRandom(seed);
      const { forged, counting } = new RandomHistory(team, reducers, random).write(count);
      const expected = naiveReplay(counting);
      const newcomer = team.world.replica({ type: types.at(-1)! });
      newcomer.ingest([...team.founding, ...forged]);
      const members = [1, 5, 200].map((batchMax) => {
        const batches = deliver(forged, random, { duplicates: true, tipSigned: false, batchMax });
        return updatingMember({ team, types, random }, batches);
      });
      for (const copy of [newcomer, ...members]) {
        expect(picture(copy)).toEqual(picture(newcomer));
        expect(team.valueIn(copy)).toEqual(expected.value);
        const refused = Array.from(copy.projection.app.table("refused").range(), ([id]) => toHex(id));
        expect(refused).toEqual(expected.refused);
      }
    }),
    fuzzRuns(50),
  );
});

function versionsOf([first, ...later]: readonly Reducer[]): JsonStoreType[] {
  const read = (state: Pick<JsonState, "entries">) => Object.fromEntries(state.entries());
  const types: JsonStoreType[] = [
    defineOrderedStore({ type: "test:random", op: anyOp, apply: first!, read }),
  ];
  for (const apply of later) types.push(defineOrderedStore({ previous: types.at(-1)!, op: anyOp, apply }));
  return types;
}

/** Starts with any version. It restarts now and then, also before it has caught up, and ends with the newest. */
function updatingMember(
  { team, types, random }: { team: OrderedTeam; types: readonly JsonStoreType[]; random: Random },
  batches: Iterable<Parameters<Replica["ingest"]>[0]>,
): Replica {
  const disk = { log: memoryLog(team.world), state: memoryState(types[0]!) };
  const start = (position: number): Replica => {
    const opened = team.world.replicaBeforeCatchUp({ ...disk, type: types[position]! });
    // A store folds the system ops before it opens.
    while (opened.projection.isSystemBehind) opened.catchUp();
    return opened;
  };
  let position = random(types.length);
  let replica = start(position);
  replica.ingest(team.founding);
  for (const batch of batches) {
    replica.ingest(batch);
    if (random(2) === 0) replica.catchUp();
    if (random(4) > 0) continue;
    if (random(3) === 0) position = Math.min(position + 1, types.length - 1);
    replica = start(position);
  }
  return start(types.length - 1);
}

/** The owner raises the version at random times. Each device hears of that late or never, and sometimes forks or lies. */
class RandomHistory {
  readonly #team: OrderedTeam;
  readonly #reducers: readonly Reducer[];
  readonly #random: Random;
  readonly #raises: Raise[] = [];
  readonly #forged: Forged[] = [];

  constructor(team: OrderedTeam, reducers: readonly Reducer[], random: Random) {
    this.#team = team;
    this.#reducers = reducers;
    this.#random = random;
  }

  /** `counting` lacks the writes that a removal cuts, and those in a version that their author may not use. */
  write(count: number): { forged: Forged[]; counting: Written[] } {
    for (let version = 2, ms = 0; version <= this.#reducers.length; version++) {
      ms += this.#random(count);
      const raise = this.#team.writeAsOwner(setSchemaOps(version), ms);
      const fence = this.#team.writeAsOwner(app(new Uint8Array(0), version), ms);
      this.#raises.push({ ...raise, version, fence });
      this.#forged.push(raise, fence);
    }
    const counting = [ann, phone, ben].flatMap((signer) => this.#writeChain(signer, this.#random(count) / 2));
    return { forged: this.#forged, counting };
  }

  #writeChain(signer: Signer, count: number): Written[] {
    const random = this.#random;
    const chain: Link[] = [{ intention: this.#team.tipOf(signer), seen: 1, past: [] }];
    const valid = new Map<Link, Written>();
    for (let ms = 0, left = count; left >= 0; left--, ms += random(9)) {
      const prev = random(8) === 0 ? chain[random(chain.length)]! : chain.at(-1)!;
      const wanted = hlcFromMs(START_MS + 1 + ms);
      const timestamp = wanted > prev.intention.timestamp ? wanted : ((prev.intention.timestamp + 1n) as Hlc);
      const latest = this.#raises.findLast(({ fence }) => fence.intention.timestamp < timestamp);
      const heard = random(3) === 0 ? latest : undefined;
      const seen = Math.max(prev.seen, heard?.version ?? 1);
      const version = random(6) === 0 ? 1 + random(this.#reducers.length) : seen;
      const op = { key: `k${random(4)}`, n: random(1000) };
      const ops = app(this.#team.world.type.payload.toBinary({ op: JSON.stringify(op) }), version);
      const condition = heard === undefined ? [] : [heard.fence.intention.id];
      const made = this.#team.world.forge(signer, prev.intention, { ops, timestamp, condition });
      const { intention } = made;
      // A fork can repeat a write exactly.
      if (this.#forged.some((each) => equalBytes(each.intention.id, intention.id))) continue;
      const link = { intention, seen, past: [...prev.past, prev] };
      // No write builds on one in a false version, so `seen` alone decides which versions are outdated.
      if (version === seen) chain.push(link);
      this.#forged.push(made);
      if (this.#mayUse(version, link))
        valid.set(link, { signer, intention, op, apply: this.#reducers[version - 1]! });
    }
    if (random(3) > 0) return [...valid.values()];
    const kept = chain[random(chain.length)]!;
    this.#forged.push(this.#team.remove(signer, kept.intention));
    return [...kept.past, kept].flatMap((link) => valid.get(link) ?? []);
  }

  #mayUse(version: number, { intention, seen }: Link): boolean {
    const raised = this.#raises.findLast((raise) => compareBytes(raise.intention.id, intention.id) < 0);
    return seen <= version && version <= (raised?.version ?? 1);
  }
}
