import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { search } from "../src/cli/search.ts";

const main = join(import.meta.dirname, "..", "src", "cli", "main.ts");

it("a search simulates the same plan as a repeated seed, with as many machines", () => {
  const searched = figuresOf("--seeds", "1", "--start", "24", "--machines", "3");
  expect(searched).toBe(figuresOf("--seed", "24", "--machines", "3"));
});

it("a search continues after a broken rule and after a crashed worker", async () => {
  expect(await outcomesOf(["breaks", "throws", "passes"], { stopsAtFailure: false })).toEqual([
    "breaks: rule",
    "throws: crash: Error: bug",
    "passes: ok",
  ]);
});

it.each(["breaks", "throws"])("a search can stop at a plan that %s", async (plan) => {
  expect(await outcomesOf([plan, "passes"], { stopsAtFailure: true })).toHaveLength(1);
});

it("a search gives up a plan that never ends", async () => {
  const outcomes = await outcomesOf(["loops"], { stopsAtFailure: false, planTimeoutMs: 100 });
  expect(outcomes).toEqual(["loops: stuck: no result after 0.1 s"]);
});

const WORKER = `import { parentPort } from "node:worker_threads";
parentPort.on("message", (seed) => {
  if (seed === "throws") throw new Error("bug");
  while (seed === "loops");
  parentPort.postMessage({ seed, check: seed === "breaks" ? "rule" : undefined });
});`;

async function outcomesOf(
  plans: string[],
  options: { stopsAtFailure: boolean; planTimeoutMs?: number },
): Promise<string[]> {
  const outcomes: string[] = [];
  await search({
    ...options,
    worker: { module: new URL(`data:text/javascript,${encodeURIComponent(WORKER)}`) },
    plans,
    jobs: 1,
    onResult: ({ seed, check }) => outcomes.push(`${seed}: ${check ?? "ok"}`),
    onCrash: (seed, message) => outcomes.push(`${seed}: ${message.split("\n")[0]}`),
  });
  return outcomes;
}

function figuresOf(...args: readonly string[]): string {
  const options = ["--no-warnings", "--conditions=@lattice/source"];
  const { stdout, stderr } = spawnSync(process.execPath, [...options, main, "mesh", "--no-record", ...args], {
    encoding: "utf8",
  });
  expect(stderr).toBe("");
  return /^\d+ writes acknowledged.*$/m.exec(stdout)![0];
}
