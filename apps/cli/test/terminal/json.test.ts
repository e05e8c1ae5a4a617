/** `--json` must print exactly the message that the reference names. */
import { join } from "node:path";
import { daemon } from "@lattice/proto";
import { expect, test } from "vitest";
import { COMMANDS } from "../../src/commands/registry.ts";
import { fromJson, toJson, type Json } from "../../src/fields/json.ts";
import type { MessageType } from "../../src/fields/message.ts";
import { FakeNode, PHRASE } from "../fake-node.ts";
import { run, temporaryDirectory } from "../harness.ts";

/** Values for required positional arguments. */
const WORDS: Readonly<Record<string, string>> = {
  name: "name",
  store: "notes",
  key: "color",
  invite: "cd",
  token: "good",
  link: "latticelink1",
  device: "phone",
  team: "notes",
  address: "host:1",
  member: "alice",
  role: "reader",
  prefix: "44",
  duration: "1y",
  time: "2h",
  write: "6f1c2a9b",
  title: "Hello",
};

const ofNode = COMMANDS.filter(({ group }) => group !== "cluster");
const named = ofNode.filter(({ json }) => typeof json === "string");

function wordsOf({ path, positionals = [], flags = [] }: (typeof COMMANDS)[number]): string[] {
  return [
    ...path,
    ...positionals
      .filter(({ optional }) => optional !== true)
      .map(({ name }) =>
        path.join() === "account,join"
          ? "latticeaccount2"
          : WORDS[path[1] === "join" && name === "invite" ? "token" : name]!,
      ),
    ...(flags.some(({ name }) => name === "token") ? ["--token", "good"] : []),
    ...(path[1] === "notify" ? ["--to", "alice"] : []),
    ...(flags.some(({ name }) => name === "yes") ? ["--yes"] : []),
    ...(flags.some(({ name }) => name === "phrase") ? ["--phrase"] : []),
    ...(path[1]?.endsWith("-phrase") ? ["--save-phrase", join(temporaryDirectory(), "words")] : []),
  ];
}

test.each(named.map((command) => [command.path.join(" "), command] as const))(
  "%s --json prints the documented message",
  async (_name, command) => {
    const node = new FakeNode();
    node.create({ name: "notes", status: command.path[1] === "delete" ? "left" : "" });
    const { code, out, err } = await run([...wordsOf(command), "--json"], {
      node,
      env: { LATTICE_PHRASE: PHRASE },
    });
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out.split("\n")).toHaveLength(2);
    const printed = JSON.parse(out) as Json;
    const type = daemon[command.json as keyof typeof daemon] as unknown as MessageType;
    // The output has no unknown fields, and no required field is missing.
    expect(toJson(type, fromJson(type, printed, "status"))).toEqual(printed);
  },
);

test("every command with an answer documents its JSON", () => {
  const silent = ofNode.filter(({ json }) => json === undefined).map(({ path }) => path.join(" "));
  expect(silent).toEqual(["unsub", "completion", "help", "quit"]);
  expect(COMMANDS.filter(({ group, json }) => group === "cluster" && json === undefined)).toEqual([]);
});

test("subs --json prints all running streams as one document", async () => {
  const node = new FakeNode();
  node.create({ name: "notes" });
  const { out } = await run([], { node, input: "watch\nsubs --json\nunsub all\n" });
  expect(JSON.parse(out.split("\n")[0]!)).toEqual([{ id: 1, label: "watch" }]);
});
