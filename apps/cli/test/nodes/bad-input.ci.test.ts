/** A user's mistake causes a one-line error that says what is wrong and what to do. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import {
  expectRefusal,
  freePort,
  IN_PROCESS,
  sharedNode,
  startNode,
  type Answer,
} from "../../../../test/harness/daemons/index.ts";
import { until } from "../../../../test/harness/until.ts";

describe("a node with two stores", () => {
  const node = sharedNode(IN_PROCESS);
  let store: string;
  let before: string;

  beforeAll(async () => {
    store = await node.answer("store", "create", "first", "--root");
    await node.answer("store", "create", "second", "--root");
    await node.answer("put", "kept", "as it was", "--store", "first");
    before = await node.answer("list", "--store", store, "--json");
  });

  const file = (name: string, content: string): string => {
    const path = join(node.dataDirectory, name);
    writeFileSync(path, content);
    return `@${path}`;
  };

  const refusals: readonly {
    readonly what: string;
    readonly words: () => readonly string[];
    readonly says: readonly (string | RegExp)[];
  }[] = [
    {
      what: "an unknown command",
      words: () => ["fetch", "kept", "--store", "first"],
      says: ['unknown command "fetch"', "help"],
    },
    {
      what: "a mistyped command",
      words: () => ["stroe", "list"],
      says: ['unknown command "stroe"', 'did you mean "store"'],
    },
    { what: "half a command", words: () => ["store"], says: ['"store" needs one of', "create", "rebuild"] },
    {
      what: "an unknown second word",
      words: () => ["store", "lst"],
      says: ['unknown command "store lst"', '"list"'],
    },
    { what: "an unknown flag", words: () => ["store", "list", "--al"], says: ["unknown flag --al"] },
    {
      what: "an unknown store",
      words: () => ["get", "kept", "--store", "third"],
      says: ['no store "third"', "store list"],
    },
    {
      what: "a missing --store if there are two stores",
      words: () => ["store", "status"],
      says: ["several stores", "--store", "store list"],
    },
    {
      what: "a method without a store",
      words: () => ["get", "kept"],
      says: ['"get" may be a method of a store', "several stores", "--store"],
    },
    {
      what: "a key that is too large",
      words: () => ["put", file("key", "k".repeat(4097)), "v", "--store", "first"],
      says: ["key has 4097 bytes", "at most 4096"],
    },
    {
      what: "a directory as a value",
      words: () => ["put", "kept", `@${node.dataDirectory}`, "--store", "first"],
      says: ["is a directory"],
    },
    { what: "an empty key", words: () => ["put", "", "v", "--store", "first"], says: ["key is empty"] },
    {
      what: "a missing file",
      words: () => ["put", "kept", "@/no/such/file", "--store", "first"],
      says: ['"/no/such/file" does not exist', "text:@"],
    },
    {
      what: "a missing argument",
      words: () => ["put", "kept", "--store", "first"],
      says: ["VALUE is missing", "usage: put KEY VALUE"],
    },
    {
      what: "an extra argument",
      words: () => ["put", "kept", "v", "w", "--store", "first"],
      says: ['"w" is an unexpected argument', "usage: put KEY VALUE"],
    },
    {
      what: "an invalid number",
      words: () => ["list", "limit=many", "--store", "first"],
      says: ['limit: "many" is not a whole number'],
    },
    {
      what: "a negative number",
      words: () => ["list", "limit=-1", "--store", "first"],
      says: ["limit: -1 is not between 0 and 4294967295"],
    },
    {
      what: "a number that is too large",
      words: () => ["list", "limit=4294967296", "--store", "first"],
      says: ["limit: 4294967296 is not between"],
    },
    {
      what: "invalid hex",
      words: () => ["put", "hex:0g", "v", "--store", "first"],
      says: ['key: "0g" is not', "hex"],
    },
    {
      what: "invalid base64",
      words: () => ["put", "kept", "base64:*", "--store", "first"],
      says: ["value:", "base64"],
    },
    {
      what: "a condition that is not a hash",
      words: () => ["put", "kept", "v", "if=old", "--store", "first"],
      says: ['"old" is not a hash'],
    },
    {
      what: "a condition that does not hold",
      words: () => ["put", "kept", "v", "if=none", "--store", "first"],
      says: ['"kept"'],
    },
    {
      what: "a message that is not JSON",
      words: () => ["batch", "{", "--store", "first"],
      says: ["writes:", "JSON"],
    },
    {
      what: "an unknown field of a message",
      words: () => ["batch", '{"kee":"a"}', "--store", "first"],
      says: ["kee"],
    },
    {
      what: "an unknown store type",
      words: () => ["store", "create", "--root", "--type", "core:table"],
      says: ['does not know the store type "core:table"', "core:kvstore"],
    },
    {
      what: "an unknown role",
      words: () => ["peer", "invite", "--role", "king", "--store", "first"],
      says: ['no role "king"', "writer"],
    },
    {
      what: "an invalid duration",
      words: () => ["peer", "invite", "--expires", "soon", "--store", "first"],
      says: ['"soon" is not a duration', "7d"],
    },
    {
      what: "an unknown invite",
      words: () => ["peer", "uninvite", "abcd", "--store", "first"],
      says: ['no invite starts with "abcd"', "peer invites"],
    },
    {
      what: "an unknown intention",
      words: () => ["debug", "intention", "00000000", "--store", "first"],
      says: ["no write starts with 00000000"],
    },
    {
      what: "text that is not an invite",
      words: () => ["team", "join", "let-me-in"],
      says: ["not an invite", 'start with "lattice1"'],
    },
    {
      what: "an incomplete invite",
      words: () => ["team", "join", "lattice1biqakkyvy"],
      says: ["invite is incomplete or damaged", "ask for a new one"],
    },
    {
      what: "a listening address without a node",
      words: () => ["store", "list", "--listen", "127.0.0.1"],
      says: ["--listen needs --daemon or --embedded"],
    },
  ];

  it.each(refusals)("rejects $what", async ({ words, says }) => {
    expectRefusal(await node.run(words()), ...says);
  });

  it("is unchanged after the rejected commands", async () => {
    expect(await node.answer("list", "--store", store, "--json")).toBe(before);
    expect((await node.answer("store", "list")).split("\n")).toHaveLength(2);
  });

  it("lists all stores that match an ambiguous prefix", async () => {
    // With 17 stores, two ids start with the same hex digit.
    const script = "store create --root\n".repeat(15);
    expect(await node.run(["-"], script)).toMatchObject({ code: 0, err: "" });
    const { stores } = await node.json<{ stores: { id: string; name: string }[] }>("store", "list");
    const byDigit = Map.groupBy(stores, ({ id }) => id[0]!);
    const [digit, alike] = [...byDigit].find(([, group]) => group.length > 1)!;
    const dashed = alike.map(({ id }) => `${id.slice(0, 8)}-${id.slice(8, 12)}`);
    expectRefusal(await node.run(["get", "kept", "--store", digit]), `"${digit}" could be`, ...dashed);
  });

  it("stops a script at the first invalid line and prints its number", async () => {
    const script = "# a comment\nput one 1 --store first\n\nput 'two\nput three 3 --store first\n";
    expectRefusal(await node.run(["-"], script), /^error: line 4: /, "quote");
    expectRefusal(await node.run(["-"], "store use first\n\u0000\u0001\u0002\n"), /^error: line 2: /);
    const inJson = await node.run(["-", "--json"], "fetch\n");
    expect(JSON.parse(inJson.err)).toMatchObject({ error: { line: 1 } });
    expect(await node.run(["-"], "count --store first\n")).toEqual({ code: 0, out: "2\n", err: "" });
  });
});

describe("an invite", () => {
  const inviter = sharedNode(IN_PROCESS);
  const guest = sharedNode(IN_PROCESS);
  beforeAll(() => inviter.answer("store", "create", "--root"));

  it("is rejected if it is damaged", async () => {
    const token = await inviter.answer("peer", "invite");
    for (const at of [9, 60, token.length - 1]) {
      const other = token[at] === "a" ? "b" : "a";
      const damaged = token.slice(0, at) + other + token.slice(at + 1);
      expectRefusal(
        await guest.run(["team", "join", damaged]),
        "the invite is incomplete or damaged",
        "copy all of it",
      );
    }
    expect(await guest.answer("store", "list")).toBe("");
  });

  it("is rejected after it was withdrawn", async () => {
    const { token, invite } = await inviter.json<{ token: string; invite: string }>("peer", "invite");
    await inviter.answer("peer", "uninvite", invite.slice(0, 8));
    expectRefusal(withoutNotes(await guest.run(["team", "join", token])), "withdrawn", "ask for a new one");
  });

  it("is rejected if the inviter does not know it", async () => {
    const forgetful = await startNode({
      ...IN_PROCESS,
      env: { LATTICE_LISTEN: `127.0.0.1:${await freePort()}` },
    });
    await forgetful.answer("store", "create", "--root");
    const token = await forgetful.answer("peer", "invite");
    await forgetful.stop();
    for (const name of ["stores", "meta.db"]) {
      rmSync(join(forgetful.dataDirectory, name), { recursive: true });
    }
    await forgetful.start();
    expectRefusal(
      withoutNotes(await guest.run(["team", "join", token])),
      "does not know this invite",
      "ask for a new one",
    );
  });

  it("is rejected after it has expired", async () => {
    const token = await inviter.answer("peer", "invite", "--expires", "1s");
    const early = await startNode(IN_PROCESS);
    // The same node can use its invite again until it expires.
    const answer = await until(async () => {
      const joined = await early.run(["team", "join", token]);
      return joined.code !== 0 && joined;
    });
    expectRefusal(withoutNotes(answer), "expired", "ask for a new one");
  });

  it("is rejected after another node has used it", async () => {
    const token = await inviter.answer("peer", "invite");
    await guest.answer("team", "join", token);
    const late = await startNode(IN_PROCESS);
    expectRefusal(
      withoutNotes(await late.run(["team", "join", token])),
      "used by somebody else",
      "ask for a new one",
    );
    expectRefusal(
      withoutNotes(await inviter.run(["team", "join", token])),
      "created the invite itself",
      "another node",
    );
  });
});

it("explain is rejected for a store type without conflicts and for a key that was never written", async () => {
  const node = await startNode(IN_PROCESS);
  await node.answer("store", "create", "--root");
  const refusals = [
    [["explain", "nothing"], 'error: nothing was ever written to "nothing"\n'],
    [["explain", ""], "error: the key is empty"],
  ] as const;
  for (const [words, says] of refusals) {
    const { code, err } = await node.run(words);
    expect(code).toBe(1);
    expect(err).toContain(says);
  }
  await node.answer("store", "create", "journal", "--root", "--type", "core:logstore");
  const { code, err } = await node.run(["explain", "x", "--store", "journal"]);
  expect({ code, err }).toEqual({
    code: 1,
    err: "error: a core:logstore has no conflicts to explain\n",
  });
});

it("store prune says what to do if a store has no window", async () => {
  const node = await startNode(IN_PROCESS);
  expectRefusal(
    await node.run(["store", "create", "--root", "--window", "30d"]),
    "give the window to a child store",
  );
  await node.answer("store", "create", "--root");
  expectRefusal(await node.run(["store", "prune"]), "has no window", "store copy");
});

/** A join prints its progress before the error. */
function withoutNotes({ code, out, err }: Answer): Answer {
  return { code, out, err: err.replaceAll(/^note: .*\n/gm, "") };
}
