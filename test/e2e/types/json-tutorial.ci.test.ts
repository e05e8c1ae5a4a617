/** Follows the first part of docs/build/store-types.md. Each test continues from the previous one. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { secondIndex, tutorialSessions } from "../../../scripts/package/tutorial.ts";
import { newNode, type Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { runIn, runScript, writePackage } from "./contributed-type.ts";

const directory = mkdtempSync(join(tmpdir(), "lattice-e2e-score-"));
const sessions = tutorialSessions();

beforeAll(() => writePackage("score", { directory }));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Runs the commands of a session except the last, and returns the words of that one with the line that follows it. */
async function runUntilLast(node: Daemon, lines: readonly string[], invite = "") {
  const commands = lines.slice(0, -1).map((line) => line.replace("lattice1…", invite).split(" ").slice(1));
  for (const words of commands.slice(0, -1)) await node.answer(...words);
  return { words: commands.at(-1)!, shown: lines.at(-1)! };
}

it("the first version passes its test, which records a history", () => {
  runScript(directory, "test");
  expect(existsSync(join(directory, "test/score.history.json"))).toBe(true);
}, 300_000);

it("the program syncs two copies, also when it runs again", () => {
  expect(runIn(directory, process.execPath, "src/main.ts")).toBe("3\n");
  expect(runIn(directory, process.execPath, "src/main.ts")).toBe("6\n");
});

it("two nodes load the bundle, and then its second version", async () => {
  const ann = newNode();
  const ben = newNode();
  const startBoth = async (): Promise<void> => {
    runScript(directory, "build");
    for (const node of [ann, ben]) await node.start("--types", join(directory, "dist/score.mjs"));
  };
  await startBoth();
  const inviting = await runUntilLast(ann, sessions[0]!);
  const invite = await ann.answer(...inviting.words);
  expect(invite.replace(/(?<=^lattice\d).*/, "…")).toBe(inviting.shown);
  const reading = await runUntilLast(ben, sessions[1]!, invite);
  expect(await ben.answer(...reading.words)).toBe(reading.shown);

  for (const node of [ann, ben]) await node.stop();
  writeFileSync(join(directory, "src/index.ts"), secondIndex());
  runScript(directory, "test");
  await startBoth();
  const refused = await runUntilLast(ann, sessions[2]!);
  expect((await ann.run(refused.words)).err.trim()).toBe(refused.shown);
  await ann.answer("submit", "add=10");
  await until(async () => expect(await ben.answer("read")).toBe("13"));
}, 300_000);
