/**
 * Measures the response time of a single command, and of a command at the prompt. Both use a running daemon.
 */
import { execFileSync, spawn, spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { Daemon, LATTICE } from "../test/harness/daemons/daemon.ts";
import { median, perSecond, rate, report } from "./report.ts";
import { withScratch } from "./scratch.ts";

const ROUNDS = 31;
const SCRIPT_LINES = 50_000;
const PROMPT = /lattice:[0-9a-f]{4}> $/;

export async function benchCli(): Promise<void> {
  await withScratch(measure);
}

async function measure(data: string): Promise<void> {
  const daemon = new Daemon({ directory: data, env: { TERM: "dumb" } });
  const { env } = daemon;
  await daemon.start();
  try {
    const run = (...words: string[]) =>
      spawnSync(process.execPath, [LATTICE, ...words], { env, encoding: "utf8" });
    run("store", "create", "--root");
    run("put", "hello", "world");
    const single = Array.from({ length: ROUNDS }, () => timed(() => run("get", "hello").stdout));
    const bare = Array.from({ length: ROUNDS }, () =>
      timed(() => spawnSync(process.execPath, ["-e", "0"]).status),
    );
    const [get, node] = [median(single), median(bare)].map((ms) => ms.toFixed(0));
    report("lattice get as a separate command", `${get} ms (Node alone ${node})`, "≤ 2 × Node alone");
    const answers = await atThePrompt(env);
    report("get at the prompt, until the next prompt", `${median(answers).toFixed(1)} ms`, "≤ 20 ms");
    const input = Array.from({ length: SCRIPT_LINES }, (_, at) => `put key/${at} ${"v".repeat(256)}\n`).join(
      "",
    );
    const scriptMs = timed(() => execFileSync(process.execPath, [LATTICE, "-"], { env, input }));
    report("lines of a script, each a durable put", rate(perSecond(SCRIPT_LINES, scriptMs)), "-");
  } finally {
    await daemon.stop();
  }
}

function timed(body: () => unknown): number {
  const start = performance.now();
  body();
  return performance.now() - start;
}

/** Runs the prompt in a terminal, which `script` provides. */
async function atThePrompt(env: NodeJS.ProcessEnv): Promise<number[]> {
  const command = `"${process.execPath}" "${LATTICE}"`;
  const child = spawn("script", ["-qec", command, "/dev/null"], { env });
  await prompted(child);
  const answers: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const start = performance.now();
    child.stdin.write("get hello\r");
    await prompted(child);
    answers.push(performance.now() - start);
  }
  child.stdin.write("\u0004");
  await once(child, "exit");
  return answers;
}

async function prompted(child: ChildProcessWithoutNullStreams): Promise<void> {
  let text = "";
  while (!PROMPT.test(text)) {
    const [piece] = (await once(child.stdout, "data")) as [Buffer];
    text += String(piece);
  }
}
