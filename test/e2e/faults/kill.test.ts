/**
 * Kills daemons (SIGKILL) while they are busy. A printed seed determines the moments, counted in answers or
 * changed files. `SEED=n` repeats a run as far as processes allow.
 */
import { mkdirSync, rmSync, watch } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { expectVerified, KeyValues, newNode, startNode, type Daemon } from "../../harness/daemons/index.ts";
import { SEED } from "../../harness/effort.ts";
import { seededNumbers } from "../../seeded-numbers.ts";

const isLong = process.env["LATTICE_LONG_TESTS"] !== undefined;
const ROUNDS = isLong ? 20 : 4;
const JOIN_ROUNDS = isLong ? 3 : 1;
const WRITERS = 16;

it("a node that is killed again and again under load keeps every acknowledged write", async () => {
  const below = seededNumbers(SEED);
  const node = await startNode();
  await node.answer("store", "create", "--root");
  const written = new Written();
  for (let round = 1; round <= ROUNDS; round++) {
    await using store = await KeyValues.connect(node);
    written.expectIn(await store.all(), round);
    // Sometimes before the first answer, usually after some dozens, sometimes after a merge of the journal.
    const acknowledgements = [below(3), below(60), below(60), below(300)][below(4)]!;
    await writeUntilKilled({ node, store, written, acknowledgements, below });
    await node.start();
  }
  await using store = await KeyValues.connect(node);
  written.expectIn(await store.all(), ROUNDS + 1);
  expect(written.count).toBeGreaterThan(ROUNDS);
  await expectVerified(node);
  const digest = await node.digest();
  await node.answer("store", "rebuild");
  expect(await node.digest()).toBe(digest);
});

/** Tracks the writes, and which of them are known to be on disk. */
class Written {
  readonly #acknowledged = new Map<string, string>();
  readonly #valuesTried = new Map<string, Set<string>>();

  get count(): number {
    return this.#acknowledged.size;
  }

  trying(key: string, value: string): void {
    this.#valuesTried.set(key, (this.#valuesTried.get(key) ?? new Set()).add(value));
  }

  acknowledged(key: string, value: string): void {
    this.#acknowledged.set(key, value);
    this.#valuesTried.set(key, new Set([value]));
  }

  /** A write without an answer may be missing, but then its outcome is known. */
  expectIn(found: ReadonlyMap<string, string>, round: number): void {
    const lost = [...this.#acknowledged.keys()].filter((key) => !found.has(key));
    expect(lost, `lost before round ${round}`).toEqual([]);
    const wrong = [...found].filter(([key, value]) => this.#valuesTried.get(key)?.has(value) !== true);
    expect(wrong, `not what was written, before round ${round}`).toEqual([]);
    for (const [key, value] of found) this.acknowledged(key, value);
    for (const key of this.#valuesTried.keys()) if (!found.has(key)) this.#valuesTried.delete(key);
  }
}

interface Load {
  readonly node: Daemon;
  readonly store: KeyValues;
  readonly written: Written;
  /** Before the kill. */
  readonly acknowledgements: number;
  readonly below: (bound: number) => number;
}

/** Each writer makes one write at a time. Every third one changes the same key again. */
async function writeUntilKilled(load: Load): Promise<void> {
  const { node, store, written, acknowledgements, below } = load;
  let count = 0;
  let killed: Promise<void> | undefined;
  const write = async (writer: number): Promise<void> => {
    for (let at = 0; node.isRunning && killed === undefined; at++) {
      const key = at % 3 === 2 ? `changed-${writer}` : `${below(2 ** 32)}-${writer}`;
      const value = `${below(2 ** 32)}`.repeat(1 + below(below(20) === 0 ? 5_000 : 20));
      written.trying(key, value);
      await store.put(key, value);
      written.acknowledged(key, value);
      if (++count >= acknowledgements) killed ??= node.kill();
    }
  };
  const writers = Array.from({ length: WRITERS }, (_, writer) => write(writer));
  if (acknowledgements === 0) killed = node.kill();
  const ends = await Promise.allSettled(writers);
  await killed;
  const errors = ends.flatMap((end) =>
    end.status === "rejected" ? [(end.reason as { code: string }).code] : [],
  );
  expect(new Set([...errors, "unavailable"])).toEqual(new Set(["unavailable"]));
}

describe("a node that is killed while it is busy", () => {
  const INTENTIONS = isLong ? 4_000 : 1_000;
  let source: Daemon;
  let sink: Daemon;
  let store: string;
  let token: string;

  beforeEach(async () => {
    source = await startNode();
    store = await source.answer("store", "create", "--root");
    await using values = await KeyValues.connect(source);
    await values.putMany(INTENTIONS);
    sink = newNode();
    token = await source.answer("peer", "invite");
  });

  it("can join again and then receives everything", async () => {
    const below = seededNumbers(SEED);
    let cutOff = 0;
    for (let round = 1; round <= JOIN_ROUNDS || cutOff === 0; round++) {
      await sink.stop();
      // The same member joins again and can reuse its invite.
      for (const name of ["stores", "meta.db", "meta.journal"]) {
        rmSync(join(sink.dataDirectory, name), { recursive: true, force: true });
      }
      await sink.start();
      cutOff += Number(await killDuring(sink, ["join", token], { store, change: 1 + below(20) }));
      await sink.start();
      await sink.answer("join", token);
      await expectConverged(source, sink);
    }
    await expectVerified(sink);
  });

  it("loses nothing if it was rebuilding a store", async () => {
    const below = seededNumbers(SEED);
    await sink.start();
    await sink.answer("join", token);
    let cutOff = 0;
    for (let round = 1; round <= JOIN_ROUNDS || cutOff === 0; round++) {
      cutOff += Number(await killDuring(sink, ["store", "rebuild"], { store, change: 1 + below(40) }));
      await sink.start();
      await expectConverged(source, sink);
    }
    await sink.answer("store", "rebuild");
    await expectConverged(source, sink);
    await expectVerified(sink);
  });
});

/**
 * Kills a node at a given change to its files, or when the command is done. Returns whether the command was
 * interrupted.
 */
async function killDuring(
  node: Daemon,
  command: readonly string[],
  { store, change }: { store: string; change: number },
): Promise<boolean> {
  const directory = join(node.dataDirectory, "stores", store);
  const watched = [node.dataDirectory, join(directory, "intentions"), join(directory, "state")];
  for (const path of watched) mkdirSync(path, { recursive: true, mode: 0o700 });
  let changes = 0;
  const watchers = watched.map((path) => watch(path, () => void (++changes === change && node.kill())));
  const { code } = await node.run(command);
  for (const watcher of watchers) watcher.close();
  await node.kill();
  return code !== 0;
}

async function expectConverged(source: Daemon, sink: Daemon): Promise<void> {
  await using from = await KeyValues.connect(source);
  await using to = await KeyValues.connect(sink);
  await to.sync();
  expect(await to.digest()).toBe(await from.digest());
}
