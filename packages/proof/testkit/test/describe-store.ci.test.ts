/**
 * Checks that the suite accepts correct store types, and that each of its checks finds a broken one and
 * explains why.
 */
import { randomBytes } from "node:crypto";
import { concatBytes, ID_BYTES, LatticeError, toHex, utf8 } from "@lattice/model";
import {
  Refusal,
  type CommandContext,
  type QueryContext,
  type StateReader,
  type StateTable,
  type StoreMethod,
  type StoreType,
  type StreamContext,
} from "@lattice/store";
import {
  checkAmbientUse,
  checkDeterminism,
  checkHostileOps,
  checkOpsCount,
  checkSynchrony,
  checkTables,
  ContractViolation,
  describeStore,
  type StoreSuiteOptions,
  type StoreUnderTest,
} from "@lattice/testkit";
import { checkCommands, checkDefinition, checkQueries } from "../src/store/method-checks.ts";
import { checkConvergence, checkRebuild, checkRevocation, checkSnapshot } from "../src/store/order-checks.ts";
import { checkIds } from "../src/store/id-checks.ts";
import { checkIndexes } from "../src/store/index-checks.ts";
import { checkStreams } from "../src/store/streams/stream-checks.ts";
import { storeChecks } from "../src/store/describe-store.ts";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { anyNote, applyNote, notes, rowOf, withApply, withMethod, type Note } from "./notes.ts";

describeStore(notes, { ops: anyNote, runs: effort(15, 60) });

type StoreCheck = (under: StoreUnderTest) => void | Promise<void>;

async function failureOf(
  check: StoreCheck,
  type: StoreType,
  options: Partial<StoreSuiteOptions<unknown>> = {},
): Promise<ContractViolation> {
  try {
    await check({ type, ops: anyNote, seed: 1, ...options });
  } catch (error) {
    if (error instanceof ContractViolation) return error;
    throw error;
  }
  throw new Error("the check found nothing");
}

const NAME = utf8("name");

/** Applies operations correctly, but also does something else. */
function alongside(also: (table: StateTable, note: Note) => void): StoreType {
  return withApply((tx, op) => {
    const events = applyNote(tx, op);
    also(tx.table("notes"), op.payload);
    return events;
  });
}

/** The last operation to arrive wins. */
const lastToCome = withApply((tx, { id, payload }) => {
  if (payload.name === "" || payload.name.length > 100) throw new Refusal("not a name");
  tx.table("notes").put(utf8(payload.name), rowOf(id, payload.text));
  return [payload];
});

/** Rejects a note that already exists. */
const firstToCome = withApply((tx, op) => {
  if (op.payload.name !== "" && tx.table("notes").has(utf8(op.payload.name)))
    throw new Refusal("there is one");
  return applyNote(tx, op);
});

/** Keeps a count outside its tables. */
function withMemory(): StoreType {
  let count = 0;
  return alongside((table) => table.put(NAME, utf8(`${count++}`)));
}

/** Changes the bytes of a row in place. */
function changeInPlace(table: StateTable): void {
  for (const [, value] of table.range()) value[0]! ^= 1;
}

function withMethods(entries: Iterable<readonly [string, StoreMethod]>): StoreType {
  return { ...notes, methods: new Map(entries) };
}

const watch = notes.methods.get("watch")!;

describe("has valid names and a handler for every method", () => {
  it.each<[string, StoreType, RegExp]>([
    [
      "a method without a handler",
      withMethods([...notes.methods].slice(1)),
      /no handler for the method write/,
    ],
    [
      "a handler of the wrong kind",
      withMethods([...notes.methods, ["watch", { ...watch, kind: "query" } as StoreMethod]]),
      /handles watch as a query/,
    ],
    [
      "a handler without a method",
      withMethods([...notes.methods, ["erase", watch]]),
      /erase, but its service has no such method/,
    ],
    ["an invalid name", { ...notes, type: "notes" }, /namespace:name/],
    ["a schema below 1", { ...notes, schema: 0 }, /whole numbers from 1/],
    ["a table that is declared twice", { ...notes, tables: ["notes", "notes"] }, /table twice/],
  ])("finds %s", async (_, type, message) => {
    expect((await failureOf(checkDefinition, type)).message).toMatch(message);
  });
});

describe("has operations with an effect", () => {
  it("finds that all of them are rejected", async () => {
    const ops = fc.constant({ name: "" });
    expect((await failureOf(checkOpsCount, notes, { ops })).message).toMatch(
      /none of the operations .* writes a row/,
    );
  });
});

describe("can rebuild its indexes from its other tables", () => {
  it("finds an index that cannot be rebuilt", async () => {
    const applying = withApply((tx, op) => {
      const events = applyNote(tx, op);
      tx.table("notes-index").put(NAME, utf8("1"));
      return events;
    });
    const type: StoreType = { ...applying, indexes: { tables: ["notes-index"], fill: () => undefined } };
    expect((await failureOf(checkIndexes, type)).message).toMatch(
      /only with the indexes that apply maintains:\n.*notes-index/,
    );
  });
});

describe("reaches the same state in every order", () => {
  it.each<[string, StoreCheck, StoreType, RegExp]>([
    [
      "an order that affects the state",
      checkConvergence,
      lastToCome,
      /the same operations give different states/,
    ],
    ["an order that affects rejections", checkConvergence, firstToCome, /rejected .*there is one/s],
    [
      "an order that affects the state after a revocation",
      checkRevocation,
      lastToCome,
      /the same operations give different states/,
    ],
    ["data in memory that is lost in a restart", checkRebuild, withMemory(), /reopened after #0/],
    ["data in memory that a snapshot lacks", checkSnapshot, withMemory(), /on the replica restored from it/],
    [
      "an order that affects the state after a snapshot",
      checkSnapshot,
      lastToCome,
      /on the replica restored from it/,
    ],
  ])("finds %s", async (_, check, type, message) => {
    expect((await failureOf(check, type)).message).toMatch(message);
  });

  it("describes the smallest case and how to repeat it", async () => {
    const { message } = await failureOf(checkConvergence, lastToCome);
    expect(message).toMatch(/^test:notes breaks the contract of store types: /);
    expect(message).toMatch(/only in the order #0 #1:\n {4}row notes "[ab]" = 0x/);
    expect(message).toMatch(/The smallest failing case has 2 operations:/);
    expect(message).toMatch(/#0 by \w+ at 1 ms, after nothing: \{name: "a", text: "x"\}/);
    expect(message).toMatch(/this option to describeStore: seed: 1$/);
    expect((await failureOf(checkConvergence, lastToCome)).message).toBe(message);
  });
});

describe("gives the same rows and events every time", () => {
  it("finds data in memory", async () => {
    expect((await failureOf(checkDeterminism, withMemory())).message).toMatch(/only in the second run/);
  });

  it("finds events that do not follow from the operation", async () => {
    let count = 0;
    const type = withApply((tx, op) => [...applyNote(tx, op), { count: count++ }]);
    expect((await failureOf(checkDeterminism, type)).message).toMatch(/different events in the second run/);
  });

  it("finds code that treats Buffers differently", async () => {
    const type = alongside((table, { text }) => table.put(NAME, utf8(text.toString())));
    expect((await failureOf(checkDeterminism, type)).message).toMatch(/with payloads in Buffers/);
  });

  it("finds a row that is modified in place", async () => {
    expect((await failureOf(checkDeterminism, alongside(changeInPlace))).message).toMatch(/returns copies/);
  });
});

describe("applies operations without clock, randomness or event loop", () => {
  it.each<[string, () => unknown]>([
    ["Date.now", () => Date.now()],
    ["new Date()", () => new Date()],
    ["Date()", () => Date()],
    ["performance.now", () => performance.now()],
    ["process.hrtime", () => process.hrtime()],
    ["Math.random", () => Math.random()],
    ["crypto.getRandomValues", () => crypto.getRandomValues(new Uint8Array(1))],
    ["crypto.randomUUID", () => crypto.randomUUID()],
    ["node:crypto.randomBytes", () => randomBytes(1)],
    ["setTimeout", () => setTimeout(() => undefined, 1)],
    ["setImmediate", () => setImmediate(() => undefined)],
    ["queueMicrotask", () => queueMicrotask(() => undefined)],
    ["fetch", () => fetch("http://localhost")],
    ["String.prototype.localeCompare", () => "a".localeCompare("b")],
    ["Number.prototype.toLocaleString", () => (1000).toLocaleString()],
  ])("finds %s, and restores it", async (name, use) => {
    const type = alongside(() => void use());
    expect((await failureOf(checkAmbientUse, type)).message).toContain(`apply used ${name}\n`);
    await Promise.resolve(use()).catch(() => undefined);
  });

  it("finds them even if apply catches the error", async () => {
    const type = alongside(() => {
      try {
        Date.now();
      } catch {
        // Ignores the error.
      }
    });
    expect((await failureOf(checkAmbientUse, type)).message).toContain("apply used Date.now\n");
  });

  it("allows calculations with dates", async () => {
    const type = alongside((table) => table.put(NAME, utf8(new Date(5).toISOString())));
    await expect(checkAmbientUse({ type, ops: anyNote })).resolves.toBeUndefined();
  });
});

describe("applies operations synchronously", () => {
  it("finds a promise", async () => {
    const type = withApply((async () => await Promise.resolve([])) as never);
    expect((await failureOf(checkSynchrony, type)).message).toMatch(/apply returned a promise/);
  });

  const late = withApply((async (...given: Parameters<typeof applyNote>) => {
    await Promise.resolve();
    return applyNote(...given);
  }) as never);
  const {
    "has valid names and a handler for every method": _,
    "replaces the ids in its payloads when they change": __,
    ...applying
  } = storeChecks({
    type: late,
    ops: anyNote,
  });
  it.each(Object.entries(applying))("says so in the test %j, too", async (_name, check) => {
    expect((await failureOf(check, late)).message).toMatch(
      /it must be synchronous, so remove async and await/,
    );
  });

  it("finds a missing array", async () => {
    const type = withApply((() => undefined) as never);
    expect((await failureOf(checkSynchrony, type)).message).toMatch(
      /apply returned undefined instead of an array/,
    );
  });
});

describe("uses only declared tables", () => {
  it("finds an undeclared table", async () => {
    const type = withApply((tx, op) => [tx.table("others").count(), ...applyNote(tx, op)]);
    expect((await failureOf(checkTables, type)).message).toMatch(
      /undeclared tables: others; declared: notes/,
    );
  });

  it("finds it even if apply catches the error", async () => {
    const type = withApply((tx, op) => {
      try {
        tx.table("others");
      } catch {
        // Ignores the error.
      }
      return applyNote(tx, op);
    });
    expect((await failureOf(checkTables, type)).message).toMatch(
      /undeclared tables: others; declared: notes/,
    );
  });
});

describe("rejects malicious payloads without other effects", () => {
  it("finds an error that is not a Refusal", async () => {
    const type = alongside((_, { text }) => {
      if (text.length === 40) throw new TypeError("an id");
    });
    expect((await failureOf(checkHostileOps, type)).message).toMatch(
      /apply threw TypeError: an id; .* must throw a Refusal/,
    );
  });

  it("finds a row that is too large", async () => {
    const type = alongside((table, { text }) => {
      if (text.length > 0) table.put(text, text);
    });
    expect((await failureOf(checkHostileOps, type)).message).toMatch(
      /apply threw LatticeError: a key has 5000 bytes/,
    );
  });

  it("finds a refusal without a reason", async () => {
    const type = alongside((_, { text }) => {
      if (text.length === 0) throw new Refusal("");
    });
    expect((await failureOf(checkHostileOps, type)).message).toMatch(/threw a Refusal without a reason/);
  });

  it("finds a rejection that changes the state", async () => {
    const type = alongside((table, { text }) => {
      if (text.length > 1) return;
      changeInPlace(table);
      throw new Refusal("too short");
    });
    expect((await failureOf(checkHostileOps, type)).message).toMatch(
      /a rejected operation changed the state/,
    );
  });
});

describe("does not write in queries", () => {
  const query = (run: (context: QueryContext<Note>, note: Note) => unknown): StoreType =>
    withMethod("read", run);
  const tableOf = ({ read }: QueryContext<Note>): StateTable => read.table("notes") as StateTable;
  let asked = 0;

  it.each<[string, StoreType, RegExp]>([
    [
      "a write",
      query((context) => tableOf(context).put(NAME, NAME)),
      /InvariantError: .* in a transaction only/,
    ],
    [
      "a row that is modified in place",
      query((context) => changeInPlace(tableOf(context))),
      /changed the state/,
    ],
    ["an answer that varies", query(() => ({ name: `${asked++}` })), /different answers to the same request/],
    ["a programming error", query((_, { text }) => text.at(-1)!.toFixed()), /read failed with TypeError/],
    [
      "an error without a useful code",
      query(() => Promise.reject(new LatticeError("internal", "oops"))),
      /read failed with LatticeError: oops/,
    ],
    [
      "a reply of the wrong type",
      query(() => ({ name: 5 })),
      /read returned an invalid test\.Note: \{name: 5\}/,
    ],
    [
      "that all requests fail",
      query(() => Promise.reject(new LatticeError("not-found", "none"))),
      /all requests to read of test:notes failed; .* requests: \{ read: … \}/,
    ],
  ])("finds %s", async (_, type, message) => {
    expect((await failureOf(checkQueries, type)).message).toMatch(message);
  });

  it("finds a query that fails on an empty store", async () => {
    const type = query((context) => {
      const [[key] = []] = tableOf(context).range({ limit: 1 });
      return { text: Uint8Array.of(key!.length) };
    });
    for (const seed of [1, 2, 3]) {
      const { message } = await failureOf(checkQueries, type, { runs: 1, seed });
      expect(message).toMatch(/read failed with TypeError.*\n.*no operations/);
    }
  });
});

describe("writes valid operations in commands, or fails with a clear error", () => {
  const command = (run: (context: CommandContext<Note>, note: Note) => unknown): StoreType =>
    withMethod("write", run);

  /** Checks the length of a name in the command and in `apply`, up to `max`, or not at all. */
  const unbounded = ({ prefix = 0, max = Infinity, grows = false } = {}): StoreType => {
    const isName = ({ name }: Note): boolean => name !== "" && name.length <= max;
    const { methods } = command(async ({ submit }, note) => {
      if (!isName(note)) throw new LatticeError("invalid-argument", "no such name");
      await submit(note);
      return {};
    });
    const type = withApply((tx, { payload }) => {
      if (!isName(payload)) throw new Refusal("not a name");
      const table = tx.table("notes");
      const key = utf8("p".repeat(prefix) + payload.name);
      table.put(key, concatBytes((grows ? table.get(key) : undefined) ?? NAME, payload.text));
      return [];
    });
    return { ...type, methods };
  };

  it.each<[string, StoreType, RegExp]>([
    [
      "a write before a failure",
      command(async (context, note) => {
        await context.submit({ ...note, name: "written" });
        throw new LatticeError("conflict", "too late");
      }),
      /failed \(too late\) but still wrote something/,
    ],
    [
      "an operation without effect",
      command(async (context) => {
        await context.submit({ name: "", text: NAME });
        return {};
      }),
      /an operation that apply rejects \(a note has no name\)/,
    ],
    ["a programming error", command((_, { text }) => text.at(-1)!.toFixed()), /write failed with TypeError/],
    [
      "a name that is too long for a key",
      unbounded(),
      /an operation that apply rejects \(a key has 5000 bytes, more than \d+\)\. The request: .*name: "x{60}…"/,
    ],
    [
      "a name that leaves no space for anything else in its row",
      unbounded({ prefix: 200, max: 4096 }),
      /an operation that apply rejects \(a key has 4296 bytes/,
    ],
    [
      "a row without a size limit",
      unbounded({ max: 100, grows: true }),
      /an operation that apply rejects \(a value has \d{7} bytes/,
    ],
    [
      "that every request fails",
      command(() => Promise.reject(new LatticeError("closed", ""))),
      /all requests to .* failed/,
    ],
  ])("finds %s", async (_, type, message) => {
    expect((await failureOf(checkCommands, type)).message).toMatch(message);
  });
});

describe("begins streams with the current state, and cleans up at their end", () => {
  type Stream = (
    context: StreamContext<Note, Note>,
    note: Note,
    signal: AbortSignal,
  ) => AsyncIterable<unknown>;
  const stream = (run: Stream): StoreType => withMethod("watch", run as never);
  const changesOf = ({ changes }: StreamContext<Note, Note>, _: Note, signal: AbortSignal) => changes(signal);
  /** Always releases everything, however the stream ends. */
  const whole = (run: Stream): Stream =>
    async function* (context, note, signal) {
      const left = new AbortController();
      try {
        yield* run(context, note, AbortSignal.any([signal, left.signal]));
      } finally {
        left.abort();
      }
    };

  it.each<[string, Stream, RegExp]>([
    [
      "that nothing is reported until something changes",
      async function* (context, note, signal) {
        for await (const _ of changesOf(context, note, signal)) yield {};
      },
      /reported nothing until something changed/,
    ],
    [
      "a stream that ends by itself",
      async function* () {
        yield {};
      },
      /watch ended by itself/,
    ],
    [
      "a subscription that remains after its consumer has left",
      async function* (context, note, signal) {
        const changes = changesOf(context, note, signal);
        yield {};
        for await (const _ of changes) yield {};
      },
      /still subscribed to changes when its consumer left/,
    ],
    [
      "a stream that cannot be ended",
      async function* (context, note) {
        yield {};
        for await (const _ of changesOf(context, note, new AbortController().signal)) yield {};
      },
      /does not end when its signal was aborted/,
    ],
    [
      "a write",
      whole(async function* (context, note, signal) {
        const changes = changesOf(context, note, signal);
        changeInPlace(context.read.table("notes") as StateTable);
        yield {};
        for await (const _ of changes) yield {};
      }),
      /watch changed the state/,
    ],
    [
      "that no change is reported",
      async function* (context, note, signal) {
        yield {};
        for await (const _ of changesOf(context, note, signal)) continue;
      },
      /reported none of the operations/,
    ],
    [
      "an event of the wrong type",
      async function* () {
        yield { name: 5 };
        await new Promise(() => undefined);
      },
      /watch returned an invalid test\.Note/,
    ],
    [
      "events without end",
      async function* (_, __, signal) {
        while (!signal.aborted) yield {};
      },
      /reported 10000 events for a few operations/,
    ],
    [
      "a programming error",
      async function* () {
        yield await Promise.reject(new TypeError("oops"));
      },
      /watch failed with TypeError/,
    ],
  ])("finds %s", async (_, run, message) => {
    expect((await failureOf(checkStreams, stream(run), { runs: 20 })).message).toMatch(message);
  });

  const count = ({ read }: StreamContext<Note, Note>) => ({ name: `${read.table("notes").count()}` });
  const turn = async (): Promise<void> => await Promise.resolve();
  const late = /loses an operation .* must call `changes` before it reads the state\n.*no operations/;

  it.each<[string, Stream]>([
    [
      "after its first event",
      async function* (context, note, signal) {
        yield count(context);
        for await (const _ of changesOf(context, note, signal)) yield count(context);
      },
    ],
    [
      "after its second event",
      async function* (context, note, signal) {
        yield count(context);
        yield { name: "ready" };
        for await (const _ of changesOf(context, note, signal)) yield count(context);
      },
    ],
    [
      "one await after it has read the state",
      async function* (context, note, signal) {
        const read = count(context);
        await turn();
        const changes = changesOf(context, note, signal);
        yield read;
        for await (const _ of changes) yield count(context);
      },
    ],
    [
      "one await after it has read the state again",
      async function* (context, note, signal) {
        yield count(context);
        const again = count(context);
        await turn();
        yield again;
        await turn();
        for await (const _ of changesOf(context, note, signal)) yield count(context);
      },
    ],
    [
      "only after it has reported the state",
      async function* ({ changes }, _note, signal) {
        yield { name: "ready" };
        for await (const change of changes(signal)) if (change.kind === "change") yield* change.events;
      },
    ],
  ])("finds a stream that subscribes %s", async (_, run) => {
    for (const seed of [1, 2, 3]) {
      const { message } = await failureOf(checkStreams, stream(whole(run)), { runs: 5, seed });
      expect(message).toMatch(late);
    }
  });

  it.each<[string, Stream]>([
    [
      "in the same step in which it reads the state",
      async function* (context, note, signal) {
        const read = count(context);
        const changes = changesOf(context, note, signal);
        yield read;
        for await (const _ of changes) yield count(context);
      },
    ],
    [
      "late, and reads the state again",
      async function* (context, note, signal) {
        yield count(context);
        await turn();
        const changes = changesOf(context, note, signal);
        for (const [key, text] of [...context.read.table("notes").range()]) yield { name: toHex(key), text };
        yield { name: "ready" };
        for await (const change of changes) if (change.kind === "change") yield* change.events;
      },
    ],
    [
      "first, and does not repeat changes that the state contained",
      async function* ({ read, changes }, _note, signal) {
        const told = new Set<string>();
        const coming = changes(signal);
        yield { name: "begin" };
        for (const [key, row] of [...read.table("notes").range()]) {
          told.add(`${toHex(key)} ${toHex(row.subarray(ID_BYTES))}`);
          yield { name: new TextDecoder().decode(key), text: row.subarray(ID_BYTES) };
        }
        for await (const change of coming) {
          if (change.kind === "gap") continue;
          for (const note of change.events) {
            if (!told.delete(`${toHex(utf8(note.name))} ${toHex(note.text)}`)) yield note;
          }
        }
      },
    ],
  ])("lets a stream subscribe %s", async (_, run) => {
    const type = stream(whole(run));
    await expect(checkStreams({ type, ops: anyNote, seed: 1 })).resolves.toBeUndefined();
  });

  it("finds a range that continues after a yield", async () => {
    const type = stream(
      whole(async function* (context, note, signal) {
        const changes = changesOf(context, note, signal);
        yield { name: "ready" };
        for (const [, text] of context.read.table("notes").range()) yield { text };
        for await (const _ of changes) yield count(context);
      }),
    );
    expect((await failureOf(checkStreams, type)).message).toMatch(/a range is not continued after a write/);
  });

  it("finds a stream that reports nothing for an empty store", async () => {
    const rows = whole(async function* (context, note, signal) {
      const changes = changesOf(context, note, signal);
      if (context.read.table("notes").count() > 0) yield count(context);
      for await (const _ of changes) yield count(context);
    });
    for (const seed of [1, 2, 3]) {
      const { message } = await failureOf(checkStreams, stream(rows), { runs: 1, seed });
      expect(message).toMatch(/reported nothing until something changed.*\n.*no operations/);
    }
  });

  it("finds that all requests fail", async () => {
    const refusing: Stream = async function* () {
      yield await Promise.reject(new LatticeError("invalid-argument", "no"));
    };
    expect((await failureOf(checkStreams, stream(refusing))).message).toMatch(/all requests to watch/);
  });
});

describe("a type whose payloads name other operations", () => {
  const ops = fc.constant((_: unknown, world: readonly Uint8Array[]) => ({
    name: "a",
    text: world[0] ?? NAME,
  }));

  it("must replace their ids", async () => {
    expect((await failureOf(checkIds, notes, { ops })).message).toContain("the type has no replaceIds");
    const lazy = { ...notes, replaceIds: (note: Note) => note };
    expect((await failureOf(checkIds, lazy, { ops })).message).toContain("replaceIds keeps it");
    const replaceIds: StoreType["replaceIds"] = (note: Note, newIdOf) => ({
      ...note,
      text: newIdOf(note.text),
    });
    await checkIds({ type: { ...notes, replaceIds }, ops });
  });
});

it("finds a query that trusts presence, and a cache that is updated wrongly", async () => {
  const trusting = withMethod("read", ({ presence }: QueryContext<Note>) =>
    notes.payload.fromBinary(presence.list()[0]!.value),
  );
  expect((await failureOf(checkQueries, trusting)).message).toContain("read");
  const cache = {
    build: (read: StateReader) => ({ name: `${read.table("notes").count()}` }),
    update: () => undefined,
  };
  const stale = withMethod("read", ({ cached }: QueryContext<Note>) => cached(cache));
  expect((await failureOf(checkQueries, stale)).message).toContain("updated instead of built");
});

it("has no checks for kinds of methods that a type does not have", () => {
  const names = Object.keys(storeChecks({ type: withMethods([]), ops: anyNote }));
  expect(names.filter((name) => /queries|commands|streams/.test(name))).toEqual([]);
});
