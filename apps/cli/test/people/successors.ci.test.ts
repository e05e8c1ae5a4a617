/** A name that is no longer a command gets one line with its successor. */
import { join } from "node:path";
import { ServiceType } from "@protobuf-ts/runtime-rpc";
import { expect, test } from "vitest";
import { findCommand } from "../../src/commands/registry.ts";
import { isSecret } from "../../src/modes/saved-history.ts";
import { systemNodeAccess } from "../../src/node-access.ts";
import { FakeNode, PHRASE } from "../fake-node.ts";
import { run, start, temporaryDirectory } from "../harness.ts";
import { Everything } from "../shelf.ts";

const INVITE = `lattice2${"a7".repeat(40)}`;

function nodeWithStore(): FakeNode {
  const node = new FakeNode();
  node.create({ name: "notes" });
  return node;
}

test.each([
  ["join", "team join"],
  ["person create", "account save"],
  ["person replace-phrase", "account new-phrase --phrase"],
  ["person recover", "team join"],
  ["person rename", "account rename"],
  ["person", "help account"],
  ["device add", "account link"],
  ["device list", "peer list"],
  ["device remove", "peer revoke"],
  ["device", "account link"],
  ["store leave", "team leave"],
])("%s names %s, and repeats no secret", async (name, successor) => {
  const words = name.split(" ");
  const line = [...words, INVITE, "--phrase", ...PHRASE.split(" ")];
  const { code, out, err } = await run(line, { node: nodeWithStore() });
  expect([code, out]).toEqual([2, ""]);
  expect(err).toMatch(new RegExp(`^error: "${name}" is no longer a command; use .*"${successor}.*\n$`));
  expect(err).not.toMatch(/a7a7|legal/);
  for (const [, advised] of err.slice(err.indexOf(";")).matchAll(/"(.*?)"/g))
    expect(findCommand(advised!.split(" ")), advised).toBeDefined();

  const noNode = { access: systemNodeAccess, env: { LATTICE_DATA: join(temporaryDirectory(), "absent") } };
  for (const argv of [words, ["help", ...words], [...words, "--help"]])
    for (const options of [{ node: nodeWithStore() }, { node: new FakeNode() }, noNode])
      expect(await run(argv, options), argv.join(" ")).toEqual({ code, out, err });
  expect(await run(["--embedded", ...line], noNode)).toEqual({ code, out, err });

  const script = await run(["-"], { node: nodeWithStore(), input: `${line.join(" ")}\ncount\n` });
  expect([script.out, script.err]).toEqual(["", err.replace("error: ", "error: line 1: ")]);

  const prompt = start([], { node: nodeWithStore(), terminal: "dumb" });
  prompt.input.end(`${line.join(" ")}\n`);
  await prompt.exit;
  expect(prompt.errors.text + prompt.output.text).toContain(err);
  expect(isSecret(`${name} --phrase ${PHRASE}`)).toBe(true);
});

test.each(["Join", "Person", "Device"])("a store type's method %s works", async (rpc) => {
  const node = nodeWithStore();
  node.service = new ServiceType("example.shelf.v1.Shelf", [{ name: rpc, I: Everything, O: Everything }]);
  const name = rpc.toLowerCase();
  const { code, out } = await run([name, "--name", "list", "--json"], { node });
  expect([code, JSON.parse(out)]).toMatchObject([0, { name: "list" }]);
  expect((await run(["help", name], { node })).out).toContain(`  ${name} `);
});
