/** Runs the example of docs/members.md. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { consoleBlocks, patternOf, type Step } from "./console-blocks.ts";
import { digestOf, expectRefusal, newNode, startNode, type NodeProcess } from "../e2e/daemon.ts";
import { eventually } from "../e2e/shared-store.ts";

const document = readFileSync(new URL("../../docs/members.md", import.meta.url), "utf8");
const blocks = consoleBlocks(document, { language: "shell-session", prompt: /^(\w+)\$ +(.*)$/ });

it("a member that is removed while offline gets nothing past the cut, as the example shows", async () => {
  const nodes = { ann: newNode(), ben: newNode(), cara: newNode(), dan: newNode() };
  const { ann, ben, cara, dan } = nodes;
  await Promise.all(Object.values(nodes).map((node) => node.start()));
  for (const [name, node] of Object.entries(nodes)) await node.answer("node", "set-name", name);
  await ann.answer("store", "create", "team");
  await ben.answer("join", await ann.answer("peer", "invite"));
  await cara.answer("join", await ann.answer("peer", "invite", "--role", "admin"));

  let last = "";
  for (const step of blocks.flatMap(({ steps }) => steps))
    last = await runStep(nodes[step.prompt as keyof typeof nodes], step, last);

  await eventually(async () => expect(await ann.answer("node", "doctor")).toContain("cara admitted dan"));
  expect(await cara.answer("node", "doctor")).toContain("ann has removed this node");
  const why = await cara.run(["store", "why"]);
  expect(why.out).toMatch(/^problem +membership .*ann has removed this node[^]*\nok +clock/);
  expectRefusal(await ann.run(["peer", "why", "cara"]), "no longer a member");

  const newcomer = await startNode();
  await newcomer.answer("join", await ann.answer("peer", "invite"));
  await newcomer.answer("store", "sync");
  expect(await newcomer.answer("list")).toBe("KEY    VALUE\nplan   secret\nprice  10");
  await eventually(async () => expect(await digestOf(newcomer)).toBe(await digestOf(ben)));
  for (const node of [cara, dan]) expect(await node.answer("list")).not.toContain("secret");
});

/** Returns the output. `last` is that of the step before, which stands for an invite. */
async function runStep(node: NodeProcess, { command, answer }: Step, last: string): Promise<string> {
  if (command === "kill %1") return await node.stop().then(() => "");
  if (command === "lattice --daemon &") return await node.start();
  const words = command.replace("lattice1…", last).split(" ").slice(1);
  let shown = "";
  const attempt = async (): Promise<void> => {
    const { code, out, err } = await node.run(words);
    // The example leaves out notes and warnings.
    shown = (code === 0 ? out : err.slice(err.indexOf("error: "))).trimEnd();
    expect(shown).toMatch(patternOf(answer.join("\n")));
  };
  // A reader of the example would wait a moment for the sync.
  await (words.includes("list") ? eventually(attempt) : attempt());
  return shown;
}
