/** A store type from outside this repository on real nodes. */
import { once } from "node:events";
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { utf8 } from "../../../packages/model/src/index.ts";
import { MemoryStorage } from "../../../packages/storage/src/index.ts";
import { makeContribution } from "./contributed-type.ts";
import {
  expectSame,
  expectVerified,
  IN_PROCESS,
  newNode,
  startNode,
  type Daemon,
} from "../../harness/daemons/index.ts";

/** The example of docs/build/store-types.md, and a copy with another name. */
const workshop = mkdtempSync(join(tmpdir(), "lattice-e2e-types-"));
const counter = join(workshop, "counter");
const other = join(workshop, "other");

beforeAll(() => {
  makeContribution({ directory: counter });
  cpSync(join(counter, "dist"), join(other, "dist"), { recursive: true });
  for (const file of ["package.json", "dist/index.js"]) {
    const text = readFileSync(join(counter, file), "utf8");
    writeFileSync(
      join(other, file),
      text.replaceAll("example:counter", "example:other").replaceAll('"counter"', '"other"'),
    );
  }
});
afterAll(() => rmSync(workshop, { recursive: true, force: true }));

const create = ["store", "create", "score", "--root", "--type", "example:counter"] as const;
const UNKNOWN = 'this node does not know the store type "example:counter"';

interface Store {
  readonly id: string;
  readonly type: string;
  readonly problem: string;
}

async function storesOf(node: Daemon): Promise<readonly Store[]> {
  return (await node.json<{ stores: Store[] }>("store", "list")).stores;
}

describe("a contributed store type", () => {
  it("reads its rows in pages with range", async () => {
    const page = readFileSync(join(import.meta.dirname, "../../../docs/build/store-types.md"), "utf8");
    const [, addition] = /^### Read many rows$[^]*?^```ts\n([^]*?)^```$/m.exec(page)!;
    const file = join(counter, "src/extended.ts");
    writeFileSync(file, readFileSync(join(counter, "src/counter.ts"), "utf8") + addition!);
    const { playersAfter } = await import(file);
    const { CounterRow } = await import(join(counter, "src/gen/example/counter/v1/counter.ts"));
    const state = new MemoryStorage({ tables: ["counter"] });
    state.transaction((table) => {
      for (const [at, key] of ["other", "player/ann", "player/ben", "player/émile", "total"].entries())
        table("counter").put(utf8(key), CounterRow.toBinary({ total: BigInt(at) }));
    });
    expect(playersAfter(state, "", 2)).toEqual([
      { player: "ann", total: 1n },
      { player: "ben", total: 2n },
    ]);
    expect(playersAfter(state, "ben", 2)).toEqual([{ player: "émile", total: 3n }]);
  });

  it("has its own commands, help and streams", async () => {
    const node = newNode();
    await node.start("--types", counter);
    expect(await node.answer("node", "types")).toMatch(/^example:counter +1$/m);
    await node.answer(...create);
    await node.answer("increment", "5");
    await node.answer("increment", "-2");
    expect(await node.answer("get")).toBe("3");
    expect(await node.answer("help", "increment")).toBe(
      "Add to the counter\n  increment AMOUNT\n\nArguments:\n  amount  how much to add; may be negative\n\n" +
        "Flags:\n" +
        '  --wait WHO           wait until members have it on disk: a name, "keeper", "all", or a number including this node\n' +
        "  --wait-timeout SPAN  how long to wait, such as 5s or 10m (30s)",
    );
    expect(await node.answer("help", "--all")).toMatch(/^ {2}watch +Show the counter, and again/m);
    // The error comes from the module's own copy of the package.
    const refused = await node.run(["increment", "0", "--json"]);
    expect(JSON.parse(refused.err)).toEqual({
      error: { code: "invalid-argument", message: "give an amount other than 0" },
    });

    const watching = node.spawn("watch", "--json");
    const ended = once(watching, "close");
    const lines = createInterface({ input: watching.stdout })[Symbol.asyncIterator]();
    const next = async () => (JSON.parse((await lines.next()).value as string) as { value: number }).value;
    expect(await next()).toBe(3);
    await node.answer("increment", "4");
    expect(await next()).toBe(7);
    watching.kill("SIGTERM");
    expect(await ended).toEqual([0, null]);
    expect(await node.answer("store", "history")).toContain('"delta":"4"');
    await expectVerified(node);
    expect(await node.answer("node", "status")).not.toContain("warnings");
  });

  it("is loaded again after a restart, and if it is missing, only its own stores are unavailable", async () => {
    const node = newNode(IN_PROCESS);
    await node.start("--types", counter, "--types", join(other, "dist/index.js"));
    await node.answer(...create);
    await node.answer("increment", "5", "--store", "score");
    await node.answer("store", "create", "notes", "--root");
    await node.answer("store", "create", "more", "--root", "--type", "example:other");
    await node.answer("put", "a", "1", "--store", "notes");
    await node.stop();
    const { modules } = JSON.parse(readFileSync(join(node.dataDirectory, "types.json"), "utf8")) as {
      modules: unknown;
    };
    expect(modules).toEqual([
      { module: "counter", from: counter, types: ["example:counter"] },
      { module: join(other, "dist/index.js"), types: ["example:other"] },
    ]);

    await node.start();
    expect(await node.answer("get", "--store", "score")).toBe("5");
    await node.stop();
    expect(await node.errors).toBe("");

    renameSync(counter, `${counter}-away`);
    try {
      await node.start();
      const problems = Object.fromEntries(
        (await storesOf(node)).map(({ type, problem }) => [type, problem.split(",")[0]]),
      );
      expect(problems).toEqual({ "example:counter": UNKNOWN, "core:kvstore": "", "example:other": "" });
      expect(await node.answer("get", "a", "--store", "notes")).toBe("1");
      await node.answer("increment", "1", "--store", "more");
      expect(await node.answer("node", "status")).toContain(
        "example:counter is not available: cannot find the store types",
      );
      await node.stop();
      const text = expect.stringMatching(/^example:counter is not available: [^\n]+--types MODULE$/);
      expect(JSON.parse(await node.errors)).toMatchObject({ level: "warn", text });
    } finally {
      renameSync(`${counter}-away`, counter);
    }

    await node.start();
    expect(await node.answer("get", "--store", "score")).toBe("5");
  });

  it("converges with nodes that have it, and waits on a node that does not", async () => {
    const alice = newNode(IN_PROCESS);
    const bob = newNode(IN_PROCESS);
    const carol = await startNode(IN_PROCESS);
    await Promise.all([alice.start("--types", counter), bob.start("--types", counter)]);
    await alice.answer(...create);
    await alice.answer("increment", "5");
    await bob.answer("team", "join", await alice.answer("peer", "invite"));
    await bob.answer("increment", "10");
    await expectSame(alice, bob);
    expect(await alice.answer("get")).toBe("15");

    await carol.answer("store", "create", "notes", "--root");
    await carol.answer("put", "a", "1", "--store", "notes");
    const joining = await carol.run(["team", "join", await alice.answer("peer", "invite")]);
    expect(joining.code).toBe(1);
    expect(joining.err).toMatch(/^error: joined, but the store is not open: .*--types MODULE[^\n]*\n$/m);
    const listed = () => carol.answer("store", "list");
    expect(await listed()).toMatch(
      /example:counter.*problem: this node does not know the store type .*--types MODULE/,
    );
    expect(await carol.answer("get", "a", "--store", "notes")).toBe("1");
    await carol.stop();
    await carol.start();
    expect(await listed()).toContain(UNKNOWN);

    await carol.stop();
    await carol.start("--types", counter);
    const score = (await storesOf(carol)).find(({ type }) => type === "example:counter")!;
    expect(score.problem).toBe("");
    await carol.answer("store", "sync", "--store", score.id);
    expect(await carol.answer("get", "--store", score.id)).toBe("15");
    await carol.answer("increment", "1", "--store", score.id);
    await carol.answer("store", "sync", "--store", score.id);
    expect(await alice.answer("get")).toBe("16");
    await carol.stop();
    await carol.start();
    expect(await carol.answer("get", "--store", score.id)).toBe("16");
  });
});
