import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { importDirectly } from "../../scripts/bundle/direct-namespaces.ts";
import { internalMethods } from "../../scripts/bundle/internal-methods.ts";
import { packFields } from "../../scripts/bundle/packed/pack-fields.ts";
import { packWords } from "../../scripts/bundle/packed/pack-words.ts";
import { unpackFields } from "../../scripts/bundle/packed/unpack-fields.ts";
import { unpackWords } from "../../scripts/bundle/packed/unpack-words.ts";
import { withoutErrorTexts } from "../../scripts/bundle/without-error-texts.ts";
import { root } from "../../scripts/run.ts";

describe("the methods that a page's bundle shortens", () => {
  const DECLARED = {
    path: "packages/node/src/a.ts",
    text: "class A { constructor() {} noteArrival() {} get isArrived() {} #hidden() {} }",
  };

  it("are the methods and accessors of internal classes", () => {
    const caller = {
      path: "packages/sync/src/b.ts",
      text: "a.noteArrival(); interface B { noteArrival(): void }",
    };
    expect(internalMethods([DECLARED, caller])).toEqual(["isArrived", "noteArrival"]);
  });

  it.each([
    ["the key of an object", "packages/node/src/b.ts", "save({ isArrived: true });"],
    ["a short key of an object", "packages/node/src/b.ts", "save({ isArrived });"],
    ["a field of an interface", "packages/node/src/b.ts", "interface Saved { isArrived: boolean }"],
    ["a field of a class", "packages/node/src/b.ts", "class B { isArrived = false; }"],
    ["an export", "packages/node/src/b.ts", "export function isArrived() {}"],
    ["a string", "packages/node/src/b.ts", 'const has = "isArrived" in a;'],
    ["in an interface for users", "packages/store/src/b.ts", "interface Context { isArrived(): boolean }"],
    ["in a library", "node_modules/b/index.js", "window.isArrived"],
  ])("leave out a name that is also %s", (_about, path, text) => {
    expect(internalMethods([DECLARED, { path, text }])).toEqual(["noteArrival"]);
  });

  it("leave out the names of JavaScript's own methods", () => {
    const text = "class A { findLast() {} subarray() {} throwIfAborted() {} groupBy() {} toArray() {} }";
    expect(internalMethods([{ ...DECLARED, text }])).toEqual([]);
  });
});

describe("a namespace of messages", () => {
  const SYNC = { barrel: "@lattice/proto", name: "sync", file: "/sync.ts" };

  it("is imported from its own file, on the same line", () => {
    expect(importDirectly('import {\n  sync,\n  weaver,\n} from "@lattice/proto";\nuse();', SYNC)).toBe(
      'import {\n  \n  weaver,\n} from "@lattice/proto"; import * as sync from "/sync.ts";\nuse();',
    );
  });

  it.each([
    'import { type sync, weaver } from "@lattice/proto";',
    'import type { sync } from "@lattice/proto";',
    'import { sync as wire } from "@lattice/proto";',
    'import { sync } from "./other.ts";\nimport { weaver } from "@lattice/proto";',
  ])("stays as it is in %s", (source) => {
    expect(importDirectly(source, SYNC)).toBe(source);
  });
});

describe("a packed list", () => {
  it("of fields is restored for every generated message", () => {
    const messages = globSync("packages/{*,types/*}/src/gen/**/*.ts", { cwd: root })
      .map((path) => readFileSync(join(root, path), "utf8"))
      .flatMap((text) => text.match(/(?<=^ {8}super)\(".*\n(?: {8}.*\n)*/gm) ?? [])
      .map((call) => `new MessageType${call}`);
    expect(messages.length).toBeGreaterThan(300);
    const source = messages.join("");
    expect(packFields(source).length).toBeLessThan(source.length);
    expect(descriptionsIn(packFields(source))).toStrictEqual(descriptionsIn(source));
  });

  it("of the words for phrases is restored", async () => {
    const file = join(root, "packages/node/node_modules/@scure/bip39/wordlists/english.js");
    const { wordlist } = (await import(file)) as { wordlist: string[] };
    expect(packWords(wordlist)).toMatch(/^0abandon2ility2le/);
    expect(unpackWords(packWords(wordlist))).toEqual(wordlist);
  });
});

describe("a check of a cryptographic library", () => {
  it("loses its text, and stays on its lines", () => {
    expect(withoutErrorTexts('// é\nif (!a) throw new RangeError("expected " +\n  b); // why\nuse();')).toBe(
      '// é\nif (!a) throw new RangeError("invalid argument of a cryptographic function"\n); // why\nuse();',
    );
  });

  it.each(['throw new Error("invalid tag");', "throw new Error();", "throw error;"])(
    "stays as it is in %s",
    (source) => {
      expect(withoutErrorTexts(source)).toBe(source);
    },
  );
});

/** Runs code that makes messages, and returns their arguments. A function that returns a type becomes its text. */
function descriptionsIn(source: string): unknown {
  const descriptions: unknown[] = [];
  function MessageType(...description: unknown[]): void {
    descriptions.push(description);
  }
  runInNewContext(source, { MessageType, unpackFields });
  return JSON.parse(
    JSON.stringify(descriptions, (_key, value: unknown) =>
      typeof value === "function" ? String(value) : value,
    ),
  );
}
