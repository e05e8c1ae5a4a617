import { logstore, logstoreV1, type LogStoreClient } from "@lattice/logstore";
import { equalBytes, fromHex, hlcFromMs, utf8 } from "@lattice/model";
import type { AppliedWrites, Op, QueryContext } from "@lattice/store";
import { fuzzRuns, MemoryReplica } from "@lattice/testkit";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { append, contents, text } from "./replica.ts";

const { FollowEvent_Kind: Kind } = logstoreV1;

/** The cursor of Alice's first entry. */
const SAVED =
  "00000000000a0001d5bf4a3fcce717b0388bcc2749ebc148ad9969b23f45ee1b605fd58778576ac4000000000000000101e3b0c44298fc1c14374708fff7719dd55df6e0e2761359d30a8275058e299fccd5bf4a3fcce717b000000000000a00010000000100000000000a00011f8681fc30";

/** Also describes chains, forks and waiting writes, as a node does. */
class Node extends MemoryReplica<LogStoreClient> {
  waiting: Op<unknown>[] = [];

  constructor(author: string, clockMs = 1) {
    super(logstore, { author, clock: hlcFromMs(clockMs) });
  }

  override queryContext(): QueryContext<unknown> {
    const context = super.queryContext();
    const at = (author: Uint8Array, seq: number) =>
      this.log.map(({ op }) => op).filter((op) => op.seq === seq && equalBytes(op.author, author));
    const appliedWrites = (): AppliedWrites => {
      const applied = context.appliedWrites!();
      return {
        ...applied,
        waiting: () => this.waiting,
        latest: applied.latest.flatMap(({ author, seq }) => at(author, seq)),
        clockAt: (author, seq) => at(author, seq)[0]?.timestamp,
      };
    };
    return { ...context, appliedWrites };
  }
}

async function followOnce(
  on: Node,
  start: Partial<logstoreV1.FollowRequest>,
): Promise<logstoreV1.FollowEvent[]> {
  const events: logstoreV1.FollowEvent[] = [];
  for await (const event of on.methods.follow({ ...start, once: true })) events.push(event);
  return events;
}

/** Keeps only the cursor of the last entry that it has handled. */
class Consumer {
  cursor: Uint8Array = new Uint8Array();
  readonly seen: string[] = [];

  async take(on: Node, via: "read" | "follow" | "next", limit = 100): Promise<string[]> {
    const entries = via === "follow" ? await this.#follow(on, limit) : await this.#read(on, via, limit);
    this.cursor = entries.at(-1)?.cursor ?? this.cursor;
    this.seen.push(...entries.map(text));
    return entries.map(text);
  }

  async #read(on: Node, via: "read" | "next", limit: number): Promise<logstoreV1.LogEntry[]> {
    if (via === "read") return (await on.methods.read({ cursor: this.cursor })).entries.slice(0, limit);
    const { entries, next } = await on.methods.read({ cursor: this.cursor, limit });
    if (next.length === 0) return entries;
    return [...entries, ...(await on.methods.read({ cursor: next, limit })).entries];
  }

  async #follow(on: Node, limit: number): Promise<logstoreV1.LogEntry[]> {
    const start = this.cursor.length === 0 ? { tail: 100 } : { cursor: this.cursor };
    const events = await followOnce(on, start);
    return events.flatMap(({ entry }) => entry ?? []).slice(0, limit);
  }
}

/** Alice has "a" and "b". Bob has the earlier entry "late". */
async function apart(): Promise<[Node, Node]> {
  const alice = new Node("alice", 10);
  const bob = new Node("bob", 5);
  await append(alice, "a");
  await append(alice, "b");
  await append(bob, "late");
  return [alice, bob];
}

describe("the cursor of an entry", () => {
  it("gives each entry once, with any page sizes, methods, nodes and arrivals", async () => {
    const node = fc.nat(2);
    const via = fc.constantFrom("read", "follow", "next");
    const step = fc.oneof(
      fc.record({ writer: node }),
      fc.record({ to: node, from: node, count: fc.integer({ min: 1, max: 6 }) }),
      fc.record({ on: node, via, limit: fc.integer({ min: 1, max: 4 }) }),
    );
    const clocks = fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 3, maxLength: 3 });
    const steps = fc.array(step, { maxLength: 50, size: "max" });
    await fc.assert(
      fc.asyncProperty(clocks, steps, via, async (clocksMs, script, lastVia) => {
        const nodes = clocksMs.map((ms, index) => new Node(`node ${index}`, ms));
        const consumer = new Consumer();
        for (const [index, each] of script.entries()) {
          if ("writer" in each) await append(nodes[each.writer]!, `${index}`);
          else if ("to" in each) {
            const lacking = nodes[each.from]!.log.filter(({ op }) => !nodes[each.to]!.has(op.id));
            for (const write of lacking.slice(0, each.count)) nodes[each.to]!.apply(write);
          } else {
            const due = (await contents(nodes[each.on]!)).filter((entry) => !consumer.seen.includes(entry));
            const count = each.via === "next" ? 2 * each.limit : each.limit;
            expect(await consumer.take(nodes[each.on]!, each.via, each.limit)).toEqual(due.slice(0, count));
          }
        }
        for (const other of nodes) nodes[0]!.pull(other);
        await consumer.take(nodes[0]!, lastVia);
        expect(consumer.seen.toSorted()).toEqual((await contents(nodes[0]!)).toSorted());
      }),
      fuzzRuns(200),
    );
  });

  it.each([{ tail: 1 }, { fromMs: 10n }, { reverse: true, limit: 1 }])(
    "from a read with %o leads only to what arrives later",
    async (request) => {
      const [alice, bob] = await apart();
      const { cursor } = (await alice.methods.read(request)).entries.at(-1)!;
      alice.pull(bob);
      expect(await contents(alice, { cursor })).toEqual(["late"]);
      expect(await contents(alice, { cursor, fromMs: 6n })).toEqual([]);
      expect(await contents(alice, { cursor, reverse: true })).toEqual(["a", "late"]);
    },
  );

  it("skips nothing for a reader that repeats its tail", async () => {
    const [alice, bob] = await apart();
    const { entries, next } = await alice.methods.read({ tail: 2, limit: 1 });
    expect(entries.map(text)).toEqual(["a"]);
    alice.pull(bob);
    for (const content of ["c", "d"]) await append(alice, content);
    expect(await contents(alice, { tail: 2, cursor: next })).toEqual(["late", "b", "c", "d"]);
  });

  it("ends with the tail in reverse", async () => {
    const [alice, bob] = await apart();
    alice.pull(bob);
    const { next } = await alice.methods.read({ tail: 2, limit: 1, reverse: true });
    expect(await contents(alice, { tail: 2, cursor: next, reverse: true })).toEqual(["a"]);
  });

  it("reports a gap on a node that lags, and then sends what that node has lacked", async () => {
    const [alice, bob] = await apart();
    const { cursor } = (await alice.methods.read({})).entries.at(-1)!;
    const events = await followOnce(bob, { cursor });
    expect(events.flatMap(({ entry }) => entry ?? []).map(text)).toEqual(["late"]);
    expect(events[0]!.kind).toBe(Kind.GAP);
    bob.pull(alice);
    const again = await followOnce(bob, { resume: events.at(-1)!.resume });
    expect(again.map(({ kind }) => kind)).toEqual([Kind.ENTRY, Kind.ENTRY, Kind.READY]);
  });

  it("reports a cut once, and repeats nothing", async () => {
    const [alice, bob] = await apart();
    alice.pull(bob);
    const { cursor } = (await alice.methods.read({})).entries.at(-1)!;
    alice.reapply([{ id: bob.log[0]!.op.id, role: "cut" }]);
    await append(alice, "c");
    const { entries, gap } = await alice.methods.read({ cursor });
    expect([entries.map(text), gap]).toEqual([["c"], true]);
    expect(await alice.methods.read({ cursor: entries[0]!.cursor })).toMatchObject({ gap: false });
  });

  it.each(["read", "follow"] as const)("lets %s find each branch of a fork", async (via) => {
    const [alice] = await apart();
    const branch = (content: string, ms: number) => new Node("copy", ms).submit({ content: utf8(content) });
    const consumer = new Consumer();
    alice.apply(branch("one", 7));
    await consumer.take(alice, via);
    for (const content of ["twin", "other twin"]) alice.apply(branch(content, 3));
    const found: string[] = [];
    for (let turn = 0; turn < 4; turn++) found.push(...(await consumer.take(alice, via, 1)));
    expect(found.toSorted()).toEqual(["one", "other twin", "twin"]);
  });

  it.each(["read", "follow"] as const)("lets %s find an entry whose key comes late", async (via) => {
    const [alice, bob] = await apart();
    await append(bob, "locked");
    alice.pull(bob);
    const { op } = bob.log[1]!;
    alice.reapply([{ id: op.id, role: "cut" }]);
    alice.waiting = [op];
    const consumer = new Consumer();
    expect(await consumer.take(alice, via)).toEqual(["late", "a", "b"]);
    alice.reapply([{ id: op.id, role: "writer" }]);
    alice.waiting = [];
    expect([await consumer.take(alice, via), await consumer.take(alice, via)]).toEqual([["locked"], []]);
  });

  it.each([
    ["of release 0.6", SAVED.slice(0, 96)],
    ["with clocks", SAVED],
  ])("%s still works as it was saved", async (_, saved) => {
    const [alice, bob] = await apart();
    for (const via of ["read", "follow"] as const) {
      const consumer = Object.assign(new Consumer(), { cursor: fromHex(saved)! });
      expect(await consumer.take(alice, via)).toEqual(["b"]);
      const later = new Node("carol");
      for (const other of [alice, bob]) later.pull(other);
      expect(await consumer.take(later, via)).toEqual(["late"]);
    }
  });

  it("is refused if it is cut short, or from another store", async () => {
    const [alice] = await apart();
    const { cursor } = (await alice.methods.read({})).entries[0]!;
    await expect(alice.methods.read({ cursor: cursor.slice(0, -1) })).rejects.toThrow("invalid cursor");
    const foreign = cursor.with(60, cursor[60]! ^ 1);
    await expect(alice.methods.read({ cursor: foreign })).rejects.toThrow("another team or store");
  });
});
