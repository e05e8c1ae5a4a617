import { describe, expect, it } from "vitest";
import { importDirectly } from "../../scripts/bundle/direct-namespaces.ts";
import { internalMethods } from "../../scripts/bundle/internal-methods.ts";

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
