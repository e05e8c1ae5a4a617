import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { checkStructure } from "../../scripts/structure/check-structure.ts";
import { findCrowdedFolders } from "../../scripts/structure/crowded-folders.ts";
import { linesWithDroppedErrors } from "../../scripts/structure/dropped-errors.ts";
import { findImportCycles } from "../../scripts/structure/import-cycles.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

function workspaceWith(files: Readonly<Record<string, string>>): string {
  const root = temporaryDirectory();
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  return root;
}

it("checks sources, tests and tools, but not generated or installed code", () => {
  const circle = 'import "./a.ts"; work.catch(() => {});';
  const crowd = Array.from({ length: 25 }, (_, at) => [`packages/a/test/${at}.ts`, ""] as const);
  const root = workspaceWith({
    "packages/a/src/a.ts": circle,
    "packages/a/src/gen/a.ts": circle,
    "packages/a/node_modules/b/src/a.ts": circle,
    "scripts/a.ts": circle,
    ...Object.fromEntries(crowd),
  });
  expect(checkStructure(root)).toEqual([
    "packages/a/src/a.ts: imports itself through a.ts",
    "scripts/a.ts: imports itself through a.ts",
    "packages/a/test: has 25 files; sort them into folders of at most 24",
    "packages/a/src/a.ts:1: drops an error; handle it, or say in a comment why that is safe",
  ]);
});

describe("the check for circles of imports", () => {
  function cyclesIn(files: Readonly<Record<string, string>>): string[] {
    return findImportCycles(workspaceWith(files), Object.keys(files));
  }

  it.each([
    'import "../a.ts";',
    'import type { A } from "../a.ts";',
    'export * from "../a.ts";',
    'await import("../a.ts");',
    'type A = import("../a.ts").A;',
  ])("reports a circle that ends with %s", (text) => {
    expect(cyclesIn({ "a.ts": 'import "./b.ts";', "b.ts": 'import "./in/c.ts";', "in/c.ts": text })).toEqual([
      "a.ts: imports itself through b.ts -> in/c.ts -> a.ts",
    ]);
  });

  it("accepts two ways to the same file", () => {
    const files = { "a.ts": 'import "./b.ts"; import "./c.ts";', "b.ts": 'import "./c.ts";', "c.ts": "" };
    expect(cyclesIn(files)).toEqual([]);
  });
});

describe("the check for dropped errors", () => {
  const dropping = [
    "work.catch(() => undefined);",
    "work.catch(() => {});",
    "work.catch(ignore);",
    "if (isOpen) await work.catch(() => false);",
    "const all = await work.catch((_) => []);",
    "work.then(use, () => undefined);",
    "await Promise.allSettled(works);",
    "try { work(); } catch {}",
    "for (;;) try { work(); } catch { continue; }",
  ];

  it.each(dropping)("reports %s", (text) => {
    expect(linesWithDroppedErrors("a.ts", `// About something else.\nfirst();\n${text}`)).toEqual([3]);
  });

  it.each(dropping)("accepts %s with a reason above it", (text) => {
    expect(linesWithDroppedErrors("a.ts", `// The reason.\n${text}`)).toEqual([]);
  });

  it.each([
    "work.catch((error) => log(error));",
    "work.catch(report);",
    "work.then(() => undefined);",
    "const results = await Promise.allSettled(works);",
    "try { work(); } catch { socket.destroy(); }",
    "try { work(); } catch { /* The reason. */ }",
    "for (const work of works)\n// The reason.\nwork.catch(() => {});",
    "work\n// The reason.\n.catch(() => {});",
    "// The reason for both.\none.catch(() => {});\ntwo.catch(() => {});",
    "/** False if it fails. */\nexport function works() { try { return work(); } catch { return false; } }",
  ])("accepts %s", (text) => {
    expect(linesWithDroppedErrors("a.ts", text)).toEqual([]);
  });

  it.each([
    "/** Does the work. */\nfunction run() { work.catch(() => {}); }",
    "try { /* About the work. */\nwork(); } catch {}",
    "work(() => { /* About the work. */ })\n.catch(() => {});",
  ])("does not take another comment for a reason in %s", (text) => {
    expect(linesWithDroppedErrors("a.ts", text)).toEqual([2]);
  });
});

it("a folder may have 24 files, not counting those of its folders", () => {
  const files = [...Array.from({ length: 24 }, (_, at) => `src/${at}.ts`), "src/in/a.ts"];
  expect(findCrowdedFolders(files)).toEqual([]);
  expect(findCrowdedFolders([...files, "src/a.ts"])).toEqual([
    "src: has 25 files; sort them into folders of at most 24",
  ]);
});
