/** Runs in a thread with a stack of some size: applies writes that a modified member has signed, and posts the results. */
import { createRequire } from "node:module";
import { parentPort } from "node:worker_threads";
import { ann, anyOp, ben, OrderedTeam, receive } from "../../packages/kernel/test/ordered/ordered-team.ts";
import { toHex } from "../../packages/model/src/index.ts";
import {
  defineJsonStore,
  defineOrderedStore,
  type JsonState,
  type JsonStateReader,
  type JsonStoreType,
} from "../../packages/store/src/index.ts";

export interface Applied {
  readonly keys: unknown;
  readonly digest: string;
  readonly paused: string;
}

export type Results = Record<keyof typeof STORIES, Applied>;

interface Op {
  readonly key: string;
  readonly x?: unknown;
  readonly calls?: number;
}

type Schema = typeof anyOp;

const { z } = createRequire(new URL("../../packages/sdk/app/", import.meta.url))("zod") as {
  z: { object(shape: object): Schema; string(): Schema; json(): { optional(): Schema } };
};
const recursive = z.object({ key: z.string(), x: z.json().optional() });
const descend = (calls: number): number => (calls > 0 ? descend(calls - 1) + 1 : 0);
const lists = (levels: number): string =>
  `{"key":"deep","x":${"[".repeat(levels - 1)}${"]".repeat(levels - 1)}}`;
const objects = (levels: number): string =>
  `{"key":"deep","x":${'{"b":[1,"é"],"2":null,"a":'.repeat(levels - 2)}0${"}".repeat(levels - 2)}}`;

function definitionOf(op: Schema) {
  return {
    type: "test:deep",
    op,
    apply(state: JsonState, given: unknown): void {
      const { key, x = null, calls = 0 } = given as Op;
      descend(calls);
      state.set(key, x);
    },
    read: (state: JsonStateReader) => state.entries().map(([key]) => key),
  };
}

/** Ben's write lies between two of Ann's. */
function story(type: JsonStoreType, text: string, { isBenRemoved = false } = {}): Applied {
  const encode = (op: Op): { op: string } => ({ op: op.key === "deep" ? text : JSON.stringify(op) });
  const team = new OrderedTeam({ ...type, json: { ...type.json, encode } });
  const replica = team.copy([
    team.write(ann, { key: "before" }, 10),
    team.write(ben, { key: "deep" }, 20),
    team.write(ann, { key: "later" }, 30),
  ]);
  if (isBenRemoved) receive(replica, [team.remove(ben, team.world.first)]);
  const { projection } = replica;
  return { keys: team.valueIn(replica), digest: toHex(projection.digest()), paused: projection.paused };
}

const plain = defineJsonStore(definitionOf(anyOp));
const checked = defineJsonStore(definitionOf(recursive));
const ordered = defineOrderedStore(definitionOf(anyOp));
const RECURSING = '{"key":"deep","calls":20000}';

const STORIES = {
  "5,000 lists": () => story(plain, lists(5000)),
  "5,000 objects": () => story(plain, objects(5000)),
  "5,001 lists": () => story(plain, lists(5001)),
  "7,000 objects": () => story(plain, objects(7000)),
  "100 lists in a recursive schema": () => story(checked, lists(100)),
  "7,000 lists in a recursive schema": () => story(checked, lists(7000)),
  "101 lists in an ordered type": () => story(ordered, lists(101)),
  "a schema that recurses": () => story(checked, lists(2000)),
  "an apply that recurses": () => story(plain, RECURSING),
  "an ordered apply that recurses": () => story(ordered, RECURSING),
  "a removed author": () => story(plain, RECURSING, { isBenRemoved: true }),
};

parentPort!.postMessage(Object.fromEntries(Object.entries(STORIES).map(([name, run]) => [name, run()])));
