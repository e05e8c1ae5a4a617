/**
 * Files that are renamed or linked must survive a crash of the machine. So a process must sync the file
 * before, and its directory afterwards. The system calls of real processes show whether it does.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { freePort, LATTICE, temporaryDirectory } from "../../harness/daemons/index.ts";

const TRACE = ["strace", "--follow-forks", "--seccomp-bpf", "--decode-fds=path", "--string-limit=4096"];
const CALLS = "--trace=rename,renameat,renameat2,link,linkat,fsync,fdatasync";
const mayTrace = spawnSync(TRACE[0]!, [...TRACE.slice(1), "--output=/dev/null", "true"]).status === 0;

/** These may be lost: they identify the running process or are written at each start. */
const TRANSIENT = /\.(sock|lock|held)$|\/(LOCK|cli\.json|history)/;

function tracing(words: readonly string[], trace: string): [string, ...string[]] {
  return [TRACE[0]!, ...TRACE.slice(1), CALLS, `--output=${trace}`, process.execPath, LATTICE, ...words];
}

const env = { ...process.env, LATTICE_LISTEN: "127.0.0.1", LATTICE_LOG_LEVEL: "warn" };

/** Returns the system calls of a command. Calls `use` after its first output, then stops it. */
async function callsOf(words: readonly string[], use = () => {}): Promise<string[]> {
  const trace = join(temporaryDirectory(), "trace");
  const [command, ...rest] = tracing(words, trace);
  const traced = spawn(command, rest, { env, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(traced, "exit");
  await Promise.race([once(traced.stdout, "data"), ended]);
  use();
  // The command is the only child of strace.
  const [pid] = readFileSync(`/proc/${traced.pid}/task/${traced.pid}/children`, "utf8").split(" ");
  process.kill(Number(pid), "SIGTERM");
  expect(await ended).toEqual([0, null]);
  return callsIn(trace);
}

/** For a command that ends by itself. */
function callsUntilEnd(words: readonly string[]): string[] {
  const trace = join(temporaryDirectory(), "trace");
  const [command, ...rest] = tracing(words, trace);
  const { status, stderr } = spawnSync(command, rest, { env, encoding: "utf8" });
  expect(status, stderr).toBe(0);
  return callsIn(trace);
}

/** strace splits a call into two lines if another thread makes one meanwhile. This joins them, at the first. */
function callsIn(trace: string): string[] {
  const calls: string[] = [];
  for (const line of readFileSync(trace, "utf8").split("\n")) {
    const [, thread, rest] = /^(\d+ ) *<\.\.\. \w+ resumed>(.*)/.exec(line) ?? [];
    if (thread === undefined) calls.push(line);
    else {
      const at = calls.findLastIndex((call) => call.startsWith(thread));
      calls[at] = calls[at]!.replace(" <unfinished ...>", () => rest!);
    }
  }
  return calls;
}

/** The names created in the directory, each with what may not be on disk yet. */
function namesIn(directory: string, calls: readonly string[]): Record<string, string[]> {
  const names: Record<string, string[]> = {};
  /** Original names of renamed files. */
  const written = new Map<string, string>();
  const isSynced = (some: readonly string[], path: string) =>
    some.some((call) => call.includes("sync(") && call.includes(`<${path}`));
  for (const [at, call] of calls.entries()) {
    const paths = /^\d+ +(?:rename|link)\w*\(.*\) += 0/.test(call) ? [...call.matchAll(/"([^"]*)"/g)] : [];
    const [from, to] = paths.map(([, path]) => path!);
    if (from === undefined || !to?.startsWith(`${directory}/`) || TRANSIENT.test(to)) continue;
    const first = written.get(from) ?? from;
    written.set(to, first);
    names[to.slice(directory.length + 1)] = [
      ...(isSynced(calls.slice(0, at), first) ? [] : ["contents"]),
      ...(isSynced(calls.slice(at), `${dirname(to)}>`) ? [] : ["name"]),
    ];
  }
  return names;
}

describe.skipIf(!mayTrace)("new files and their names are flushed to disk", () => {
  it("by a node", async () => {
    const directory = realpathSync(temporaryDirectory());
    const types = join(import.meta.dirname, "../../../examples/counter-store/dist/index.js");
    const calls = await callsOf(["--daemon", "--data", directory, "--types", types, "--web", "0"]);
    expect(namesIn(directory, calls)).toEqual({ "identity.key": [], "types.json": [], "lattice.token": [] });
  });

  it("by a cluster member, when a snapshot is saved, and when it is restored", async () => {
    const [member, backup, restored] = Array.from({ length: 3 }, () => realpathSync(temporaryDirectory()));
    const peer = `127.0.0.1:${await freePort()}`;
    const client = `127.0.0.1:${await freePort()}`;
    const seat = (data: string) => ["--name", "n1", "--data", data, "--initial", `n1=${peer}`];
    const file = join(backup!, "all.snapshot");
    let saved: string[] = [];
    const calls = await callsOf(
      ["cluster", "start", ...seat(member!), "--peer", peer, "--client", client],
      () => {
        saved = callsUntilEnd(["cluster", "snapshot", "save", file, "--endpoints", client]);
      },
    );
    expect(namesIn(member!, calls)).toEqual({ "cluster.json": [], "log/timelines": [] });
    expect(namesIn(backup!, saved)).toEqual({ "all.snapshot": [] });
    const restoring = callsUntilEnd(["cluster", "snapshot", "restore", file, ...seat(restored!)]);
    expect(namesIn(restored!, restoring)).toEqual({ "cluster.json": [] });
    // The state is written in its final place. It counts once `cluster.json` exists.
    const before = restoring.slice(
      0,
      restoring.findIndex((call) => call.includes("cluster.json")),
    );
    for (const path of ["state/1/state.db", "state/1", "state"])
      expect(
        before.some((call) => call.includes("sync(") && call.includes(`/${path}>`)),
        path,
      ).toBe(true);
  });
});
