/** A store type from outside this repository on real nodes. */
import { once } from "node:events";
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { makeContribution } from "./contributed-type.ts";
import { expectSame, expectVerified, newNode, startNode, type Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";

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

  it("works in a script with --embedded if LATTICE_TYPES names it", async () => {
    const node = newNode({
      env: {
        LATTICE_TYPES: [counter, join(other, "dist/index.js")].join(delimiter),
      },
    });
    const script = `${create.join(" ")}\nincrement 2\nget\nnode types\n`;
    const { code, out, err } = await node.run(["--embedded", "-"], script);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(/^2$/m);
    expect(out).toMatch(/^example:other +1$/m);
    expect(await newNode({ directory: node.dataDirectory }).answer("--embedded", "get")).toBe("2");
  });

  it("is loaded again after a restart, and if it is missing, only its own stores are unavailable", async () => {
    const node = newNode();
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
      const text = expect.stringMatching(/^example:counter is not available: [^\n]+--types$/);
      expect(JSON.parse(await node.errors)).toMatchObject({ level: "warn", text });
    } finally {
      renameSync(`${counter}-away`, counter);
    }

    await node.start();
    expect(await node.answer("get", "--store", "score")).toBe("5");
  });

  it("converges with nodes that have it, and waits on a node that does not", async () => {
    const alice = newNode();
    const bob = newNode();
    const carol = await startNode();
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

  it("waits in a child store on a node that does not have it, while the parent store works", async () => {
    const alice = newNode();
    const bob = await startNode();
    await alice.start("--types", counter);
    const parent = await alice.answer("store", "create", "--root");
    await bob.answer("team", "join", await alice.answer("peer", "invite"));
    const child = await alice.answer("store", "create", "score", "--type", "example:counter");
    await alice.answer("increment", "3", "--store", child);
    await bob.answer("store", "sync", "--store", parent);
    // The node adds the child in the background, after its parent has synced.
    await until(async () =>
      expect(await bob.answer("store", "list")).toMatch(
        /score.*problem: this node does not know the store type/,
      ),
    );
    await bob.answer("put", "a", "1", "--store", parent);
    await bob.stop();
    await bob.start("--types", counter);
    await bob.answer("store", "sync", "--store", child);
    expect(await bob.answer("get", "--store", child)).toBe("3");
  });
});
