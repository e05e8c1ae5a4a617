/** Clocks are wrong and then corrected. */
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { newNode, temporaryDirectory, type Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";

const HOUR_MS = 3_600_000;

/** Loaded first into every process of a node, so that all have the same wrong clock. */
const PRELOAD = `
import { readFileSync } from "node:fs";
const { now } = Date;
const shifted = () => now() + Number(readFileSync(process.env.TEST_CLOCK_FILE, "utf8"));
globalThis.Date = class extends Date {
  constructor(...given) {
    super(...(given.length === 0 ? [shifted()] : given));
  }
  static now = shifted;
};
`;

class Machine {
  readonly node: Daemon;
  readonly #clockFile: string;

  constructor(aheadMs = 0) {
    this.#clockFile = join(temporaryDirectory(), "clock");
    this.setClock(aheadMs);
    this.node = newNode({ preload: PRELOAD, env: { TEST_CLOCK_FILE: this.#clockFile } });
  }

  setClock(aheadMs: number): void {
    // The node may read at any moment, so the file must never be empty.
    writeFileSync(`${this.#clockFile}.new`, String(aheadMs));
    renameSync(`${this.#clockFile}.new`, this.#clockFile);
  }
}

async function startNamed(name: string, aheadMs?: number): Promise<Machine> {
  const machine = new Machine(aheadMs);
  await machine.node.start();
  await machine.node.answer("node", "set-name", name);
  return machine;
}

async function startBoth(): Promise<[Machine, Machine]> {
  const [ann, ben] = await Promise.all([startNamed("ann"), startNamed("ben")]);
  await ann.node.answer("store", "create", "notes", "--root");
  await ben.node.answer("team", "join", await ann.node.answer("peer", "invite"));
  return [ann, ben];
}

describe("a clock that is ahead", () => {
  it.each([
    ["an hour", HOUR_MS],
    ["a year", 365 * 24 * HOUR_MS],
  ])("by %s causes warnings, and all nodes can sync again after it is corrected", async (_text, aheadMs) => {
    const [ann, ben] = await startBoth();
    ann.setClock(aheadMs);
    // On a busy machine, peers take a while to report their time.
    await until(async () => expect(await ann.node.answer("node", "status")).toContain("ahead of ben's"));
    const wrong = await ann.node.run(["put", "k", "1"]);
    expect([wrong.code, wrong.out]).toEqual([0, ""]);
    expect(wrong.err).toMatch(/^warning: this computer's clock is .* ahead of ben's: .*others do not see/);
    await ann.node.answer("put", "k", "2");
    expect(await ann.node.answer("node", "status")).toContain("ahead of ben's");
    expect(await ann.node.answer("store", "status")).toContain("ahead of ben's");
    expect((await ann.node.run(["node", "doctor"])).out).toContain("ahead of ben's");
    const synced = await ann.node.run(["store", "sync"]);
    expect([synced.code, synced.err]).toEqual([
      1,
      expect.stringMatching(/ahead of ben's[^]*not in sync: .*dated ahead/),
    ]);
    expect((await ben.node.run(["get", "k"])).code).toBe(1);

    ann.setClock(0);
    expect(await ann.node.run(["put", "k", "3"])).toEqual({ code: 0, out: "", err: "" });
    await ben.node.answer("store", "sync");
    expect(await ben.node.run(["get", "k"])).toEqual({ code: 0, out: "3\n", err: "" });
    await ben.node.answer("put", "k", "4");
    await ann.node.answer("store", "sync");
    expect(await ann.node.answer("get", "k")).toBe("4");
    expect(await ann.node.answer("store", "status")).toMatch(/fork count +0/);
  });
});

describe("a store that was created by a clock one year ahead", () => {
  it("cannot be joined by others, but a copy of it can", async () => {
    const [ann, ben] = await Promise.all([startNamed("ann", 365 * 24 * HOUR_MS), startNamed("ben")]);
    await ann.node.answer("store", "create", "notes", "--root");
    await ann.node.answer("put", "k", "1");
    ann.setClock(0);
    expect((await ann.node.run(["put", "k", "2"])).err).toContain("store copy makes a new store");
    const refused = await ben.node.run(["team", "join", await ann.node.answer("peer", "invite")]);
    expect([refused.code, refused.err]).toEqual([1, expect.stringContaining("store copy")]);
    const copy = await ann.node.answer("store", "copy", "notes 2");
    await ben.node.answer("team", "join", await ann.node.answer("peer", "invite", "--store", copy));
    expect(await ben.node.run(["get", "k"])).toEqual({ code: 0, out: "2\n", err: "" });
  });
});

describe("a clock that is behind", () => {
  it("causes a warning when its node joins, and the store works after it is corrected", async () => {
    const ann = await startNamed("ann");
    await ann.node.answer("store", "create", "notes", "--root");
    await ann.node.answer("put", "k", "1");
    const ben = await startNamed("ben", -HOUR_MS);
    const joined = await ben.node.run(["team", "join", await ann.node.answer("peer", "invite")]);
    expect([joined.code, joined.err]).toEqual([0, expect.stringMatching(/warning: .* behind/)]);
    const refused = await ben.node.run(["put", "k", "2"]);
    expect([refused.code, refused.err]).toEqual([1, expect.stringContaining("correct it to use the store")]);

    ben.setClock(0);
    // If two clocks differ, neither node knows which one is wrong.
    // A sync fails, and says to repeat it, until Ben's node has noticed the correction.
    await until(() => ann.node.answer("store", "sync"));
    await ben.node.answer("store", "sync");
    expect(await ben.node.run(["get", "k"])).toEqual({ code: 0, out: "1\n", err: "" });
    expect(await ben.node.run(["put", "k", "2"])).toEqual({ code: 0, out: "", err: "" });
    await ann.node.answer("store", "sync");
    expect(await ann.node.answer("get", "k")).toBe("2");
  });
});
