/** Clocks are wrong and then corrected. */
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  IN_PROCESS,
  newNode,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";

const YEAR_MS = 365 * 86_400_000;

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

  constructor() {
    this.#clockFile = join(temporaryDirectory(), "clock");
    this.setClock(0);
    this.node = newNode({ preload: PRELOAD, env: { TEST_CLOCK_FILE: this.#clockFile } });
  }

  setClock(aheadMs: number): void {
    // The node may read at any moment, so the file must never be empty.
    writeFileSync(`${this.#clockFile}.new`, String(aheadMs));
    renameSync(`${this.#clockFile}.new`, this.#clockFile);
  }
}

/** Ben's clock is always correct. */
async function startBoth(): Promise<[Machine, Daemon]> {
  const ann = new Machine();
  const [ben] = await Promise.all([startNode(IN_PROCESS), ann.node.start()]);
  await ann.node.answer("node", "set-name", "ann");
  await ben.answer("node", "set-name", "ben");
  await ann.node.answer("store", "create", "notes", "--root");
  return [ann, ben];
}

describe("a clock that is ahead", () => {
  it("by a year causes warnings, and all nodes can sync again after it is corrected", async () => {
    const [ann, ben] = await startBoth();
    await ben.answer("team", "join", await ann.node.answer("peer", "invite"));
    ann.setClock(YEAR_MS);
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
    expect((await ben.run(["get", "k"])).code).toBe(1);

    ann.setClock(0);
    expect(await ann.node.run(["put", "k", "3"])).toEqual({ code: 0, out: "", err: "" });
    await ben.answer("store", "sync");
    expect(await ben.run(["get", "k"])).toEqual({ code: 0, out: "3\n", err: "" });
    await ben.answer("put", "k", "4");
    await ann.node.answer("store", "sync");
    expect(await ann.node.answer("get", "k")).toBe("4");
    expect(await ann.node.answer("store", "status")).toMatch(/fork count +0/);
  });
});
