/** Runs every command of docs/build/http.md against a node. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { HTTP_STATUS_OF_CODE } from "../../packages/api/src/index.ts";
import { describe, expect, it } from "vitest";
import { newNode } from "../harness/daemons/index.ts";
import { answersOf, consoleBlocks, patternOf, SHELL } from "./console-blocks.ts";

const [page, reference] = ["build/http.md", "reference/http.md"].map((file) =>
  readFileSync(join(import.meta.dirname, "../../docs", file), "utf8"),
) as [string, string];
const hasTools = ["curl", "jq"].every((tool) => spawnSync(tool, ["--version"]).status === 0);

describe("the documentation of HTTP", () => {
  it.skipIf(!hasTools)("shows the actual output of its commands", async () => {
    const node = newNode({ env: { LATTICE_WEB: "0" } });
    const data = node.dataDirectory;
    const [, port] = /localhost:(\d+)/.exec(await node.start("--json"))!;
    const [, setup] = /^lattice (team create .*)$/m.exec(page)!;
    await node.answer(...setup!.split(" "));
    const blocks = consoleBlocks(page, SHELL);
    expect(blocks.length).toBeGreaterThan(4);
    const env = {
      ...process.env,
      LATTICE_DATA: data,
      LATTICE: join(import.meta.dirname, "../../apps/cli/dist/lattice.js"),
      PATH: `${dirname(process.execPath)}:${process.env["PATH"]}`,
    };
    // In the same shell, as for a reader of the page.
    const commands = blocks.flatMap(({ steps }) => steps.map(({ command }) => command));
    const script = ['lattice() { node "$LATTICE" "$@"; }', ...commands].join("\n");
    const { stdout, stderr } = spawnSync(
      "bash",
      [
        "-c",
        script
          .replaceAll("localhost:8123", `localhost:${port}`)
          .replaceAll("example.org:8123", `example.org:${port}`),
      ],
      { env, encoding: "utf8" },
    );
    const expected = blocks
      .map(answersOf)
      .filter((text) => text !== "")
      .join("\n");
    const actual = stdout.trimEnd();
    expect(patternOf(expected).test(actual) ? expected : actual, stderr).toBe(expected);
  });

  it("lists the status of every error code", () => {
    const rows = reference.split("\n").filter((line) => /^\| `[a-z-]+` \| \d{3} \|/.test(line));
    const listed = rows.flatMap((row) =>
      [...row.matchAll(/`([a-z-]+)` \| (\d{3})/g)].map(([, code, status]) => [code, Number(status)]),
    );
    expect(Object.fromEntries(listed)).toEqual(HTTP_STATUS_OF_CODE);
  });
});
