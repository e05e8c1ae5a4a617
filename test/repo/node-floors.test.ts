import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { checkNodeFloors } from "../../scripts/structure/node-floors.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

const FLOORS = [["assembly"], ["features/a/left", "features/b/right"], ["stores"], ["basics"]];
const ONE_FILE_EACH = {
  "node.ts": "",
  "features/a/left/left.ts": "",
  "features/b/right/right.ts": "",
  "stores/stores.ts": "",
  "limits.ts": "",
};
const REMEDY =
  "declare the small interface that it needs and pass that in, or move the shared code down (see scripts/structure/node-floors.ts)";

function errorsWith(files: Readonly<Record<string, string>>, floors = FLOORS): string[] {
  const root = temporaryDirectory();
  for (const [file, text] of Object.entries({ ...ONE_FILE_EACH, ...files })) {
    const path = join(root, "packages/node/src", file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  return checkNodeFloors(root, floors);
}

describe("the floors of node", () => {
  it("hold in this workspace", () => {
    expect(checkNodeFloors(join(import.meta.dirname, "../.."))).toEqual([]);
  });

  it("allow imports from lower floors, from the same folder and from other packages", () => {
    const files = {
      "node.ts": 'import "./assembly/parts.ts"; import "./features/a/left/left.ts"; import "./limits.ts";',
      "assembly/parts.ts": 'import "../node-parts.ts";',
      "features/a/left/left.ts": 'import "./deep/deep.ts"; import "@lattice/model";',
      "features/a/left/deep/deep.ts": 'import "../other.ts"; import "../../../../stores/stores.ts";',
      "feature.ts": 'import "./limits.ts";',
    };
    expect(errorsWith(files)).toEqual([]);
  });

  it.each([
    'import { a } from "PATH";',
    'import type { A } from "PATH";',
    'export * from "PATH";',
    'await import("PATH");',
    'type A = import("PATH").A;',
  ])("refuse %s from a higher floor", (text) => {
    expect(errorsWith({ "stores/stores.ts": text.replace("PATH", "../features/a/left/left.ts") })).toEqual([
      `packages/node/src/stores/stores.ts: stores may not import "../features/a/left/left.ts", because features/a/left is on a higher floor; ${REMEDY}`,
    ]);
  });

  it("refuse an import from another folder on the same floor", () => {
    expect(errorsWith({ "features/a/left/left.ts": 'import "../../b/right/right.ts";' })).toEqual([
      `packages/node/src/features/a/left/left.ts: features/a/left may not import "../../b/right/right.ts", because features/b/right is on the same floor; ${REMEDY}`,
    ]);
  });

  it("put a new file directly in src on the lowest floor, and the whole node on the highest", () => {
    const files = {
      "new.ts": 'import "./stores/stores.ts";',
      "stores/stores.ts": 'import "../node-parts.ts";',
    };
    expect(errorsWith(files)).toEqual([
      `packages/node/src/new.ts: basics may not import "./stores/stores.ts", because stores is on a higher floor; ${REMEDY}`,
      `packages/node/src/stores/stores.ts: stores may not import "../node-parts.ts", because assembly is on a higher floor; ${REMEDY}`,
    ]);
  });

  it.each(["mail", "features/a/new", "features/a"])("report %s once if the table lacks it", (folder) => {
    const files = {
      [`${folder}/one.ts`]: "",
      [`${folder}/two.ts`]: "",
      "limits.ts": `import "./${folder}/one.ts";`,
    };
    expect(errorsWith(files)).toEqual([
      `packages/node/src/${folder}: is on no floor; add it to scripts/structure/node-floors.ts, above all that it imports`,
    ]);
  });

  it("report a folder in the table that does not exist", () => {
    expect(errorsWith({}, [...FLOORS, ["gone"]])).toEqual([
      "scripts/structure/node-floors.ts: gone has no source files; remove it from the table",
    ]);
  });
});
