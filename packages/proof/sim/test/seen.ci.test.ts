import type { Store } from "@lattice/kernel";
import { list, type ListsClient } from "@lattice/list";
import { LatticeError, utf8 } from "@lattice/model";
import { set, type SetsClient } from "@lattice/set";
import { expect, it } from "vitest";
import { findViolation, type Workload } from "../src/index.ts";

const name = "shared";
const seeds = Number(process.env["LATTICE_SEEN_SEEDS"] ?? 2);

const sets: Workload = {
  type: set,
  async write(store, random) {
    const { methods } = store as unknown as Store<SetsClient>;
    const method = (["add", "add", "remove", "clear"] as const)[random.below(4)]!;
    await methods[method]({ name, elements: [`${random.below(6)}`] });
    return [];
  },
};

const lists: Workload = {
  type: list,
  async write(store, random) {
    const { methods } = store as unknown as Store<ListsClient>;
    const { length } = (await methods.list({ name })).items;
    const method = (["append", "insert", "set", "move", "remove"] as const)[
      length === 0 ? 0 : random.below(5)
    ]!;
    const value = utf8(`${random.uint32()}`);
    const index = random.below(length || 1);
    const to = random.below(length || 1);
    await methods[method]({ name, index, to, value, values: [value] }).catch((error: unknown) => {
      // Another write may have shortened the list meanwhile.
      if (!["not-found", "invalid-argument"].includes(LatticeError.from(error).code)) throw error;
    });
    return [];
  },
};

it(
  "types that ask what a write had seen agree despite crashes, forks and wrong clocks",
  { timeout: 60_000 * seeds },
  async () => {
    const found = await findViolation({ workloads: [sets, lists], seeds });
    expect(found?.lines.join("\n")).toBeUndefined();
  },
);
