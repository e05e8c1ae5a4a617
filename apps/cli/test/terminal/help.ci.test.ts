import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { systemNodeAccess } from "../../src/node-access.ts";
import { defaultMethods } from "../../src/session/store-methods.ts";
import { run, temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

/** Also checks that the command succeeds and creates no data directory. */
async function withoutNode(line: string): Promise<string> {
  const data = join(temporaryDirectory(), "absent");
  const { code, out, err } = await run(line.split(" "), {
    access: systemNodeAccess,
    env: { LATTICE_DATA: data },
  });
  expect({ line, code, err, hasData: existsSync(data) }).toEqual({ line, code: 0, err: "", hasData: false });
  return out;
}

test("the short help fits one screen, and ends with the way to the rest", async () => {
  const help = await withoutNode("--help");
  const lines = help.trimEnd().split("\n");
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines.at(-1)).toContain("help --all");
  expect(await withoutNode("help")).toBe(help);
});

test("each command of the short help exists", async () => {
  const rows = (await withoutNode("--help")).matchAll(/^ {2}(?!lattice|help)(\S.*?) {2}/gm);
  const usages = Array.from(rows, ([, usage]) => usage!);
  expect(usages).toEqual(expect.arrayContaining(["team create NAME", "put KEY VALUE"]));
  for (const name of usages.map((usage) => usage.replace(/ [A-Z[].*/, "")))
    expect(await withoutNode(`help ${name}`)).toContain(`\n  ${name}`);
});

test.each(["help --all", "--help --all"])("%s lists commands, flags, variables and methods", async (line) => {
  expect(await withoutNode(line)).toMatch(
    /store list[^]*help debug[^]*--listen[^]*LATTICE_DATA[^]*\n {2}put +Set a key/,
  );
});

test.each([
  ["keeper", /^Keepers of .*\n {2}keeper add[^]*\nRunning a keeper:\n {2}keeper start/],
  ["cluster", /^Clusters:\n {2}cluster start/],
  ["debug", /^Debugging:\n {2}debug tips/],
])("the short help names the page help %s, which needs no node", async (word, page) => {
  expect(await withoutNode("--help")).toContain(`help ${word}`);
  for (const line of [`help ${word}`, `${word} --help`]) expect(await withoutNode(line)).toMatch(page);
});

test.each([
  "help put",
  "put --help",
  "put --team home --help",
  "--embedded help put",
  "--embedded put --help",
])("%s needs no node", async (line) => expect(await withoutNode(line)).toContain("put KEY VALUE"));

test("the default type's methods have the same help without a node, without a store, and with one", async () => {
  const node = await RealNode.serving("ann");
  expect(await node.answer("help put")).toContain("put KEY VALUE");
  await node.client.store.create({ name: "main" });
  for (const name of (await defaultMethods()).keys())
    expect(await withoutNode(`help ${name}`)).toBe((await node.run(["help", name])).out);
});

test.each([
  ["rows", "put", 'write, use "insert", "update" or "delete"'],
  ["rows", "search", 'read, use "tables", "fields" or "list"'],
  ["kvstore", "insert", 'write, use "put", "delete" or "delete-prefix"'],
  ["kvstore", "tables", 'read, use "get", "get-version" or "list"'],
  ["logstore", "watch", 'follow changes, use "follow" or "changes"'],
])("a team of the type %s says what to use instead of %s", async (type, name, hint) => {
  const node = await RealNode.serving("ann");
  await node.answer(`team create home --type ${type}`);
  for (const line of [`${name} a b`, `help ${name}`, `${name} --help`])
    expect(await node.run(line)).toMatchObject({
      code: 2,
      err: `error: this store has the type core:${type}, which has no "${name}"; to ${hint} (see: help --all)\n`,
    });
});
