import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { copyDeclarations } from "../../scripts/package/declarations.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

function packed(text: string): string {
  const folder = temporaryDirectory();
  const entry = join(folder, "own/dist/index.d.ts");
  mkdirSync(join(folder, "own/dist"), { recursive: true });
  writeFileSync(entry, text);
  copyDeclarations({ entries: [entry], into: join(folder, "types"), external: [] });
  return readFileSync(join(folder, "types/own/index.d.ts"), "utf8");
}

it("a class loses the members that would tell its copies apart, and keeps the rest", () => {
  const before = `export declare class Share {
    #private;
    /** Stays. */
    readonly calls: number;
    private readonly transport;
    private constructor();
    /**
     * Goes.
     */
    protected release(options: {
        force: boolean;
    }): void;
    close(): void;
}
`;
  expect(packed(before)).toBe(`export declare class Share {
\t/** Stays. */
\treadonly calls: number;
\tprivate constructor();
\tclose(): void;
}
`);
});

it("a brand has the same key in each copy", () => {
  expect(packed("declare const MARK: unique symbol;\n")).toBe(
    'declare const MARK: "~own/index.d.ts#MARK";\n',
  );
});

it("an example in a comment keeps its imports", () => {
  const text = '/**\n * import { openStore } from "@lattice/kernel";\n */\nexport {};\n';
  expect(packed(text)).toBe(text);
});
