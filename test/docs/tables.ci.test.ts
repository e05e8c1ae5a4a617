/** Runs every command of docs/use/types.md and import.md against a node. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newNode } from "../harness/daemons/index.ts";
import { answersOf, consoleBlocks, patternOf, SHELL } from "./console-blocks.ts";

const root = join(import.meta.dirname, "../..");
const blocks = ["types.md", "import.md"].flatMap((page) =>
  consoleBlocks(readFileSync(join(root, "docs/use", page), "utf8"), SHELL),
);

it("the documentation of tables shows the actual output, and Connect keeps JSON in strings", async () => {
  const node = newNode({ env: { LATTICE_WEB: "0" } });
  const data = node.dataDirectory;
  const [host] = /localhost:\d+/.exec(await node.start("--json"))!;
  const commands = blocks.flatMap(({ steps }) =>
    steps.map(({ command }) => command.replace("localhost:8123", host)),
  );
  const script = ['exec 2>&1; lattice() { "$NODE" "$LATTICE" "$@"; }', ...commands].join("\n");
  const env = {
    ...process.env,
    LATTICE_DATA: data,
    NODE: process.execPath,
    LATTICE: join(root, "apps/cli/dist/lattice.js"),
  };
  const actual = spawnSync("bash", ["-c", script], { env, cwd: data, encoding: "utf8" }).stdout.trimEnd();
  const expected = blocks.map(answersOf).join("\n");
  expect(patternOf(expected).test(actual) ? expected : actual).toBe(expected);

  const authorization = `Bearer ${readFileSync(join(data, "lattice.token"), "utf8").trim()}`;
  const call = async (path: string, body: string): Promise<unknown> => {
    const headers = { authorization, "content-type": "application/json" };
    return await (
      await fetch(`http://${host}/${path}?store=tracker`, { method: "POST", headers, body })
    ).json();
  };
  expect(
    await call("lattice.rows.v1.Rows/List", JSON.stringify({ table: "issues", where: '{"rank":1}' })),
  ).toMatchObject({
    rows: [{ fields: '{"rank":1,"title":"Dark mode"}' }],
  });
  for (const [fields, problem] of [
    ['"x"', "takes a JSON object"],
    ['{"rank":1e999}', "too large"],
  ] as const)
    expect(await call("api/Rows/Insert", `{"table":"issues","fields":${fields}}`)).toMatchObject({
      status: 400,
      detail: expect.stringContaining(problem),
    });
});
