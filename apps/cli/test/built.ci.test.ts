/** Tests the built command like a user. It needs `pnpm build`. */
import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { accessSync, closeSync, constants, existsSync, openSync, renameSync, statSync } from "node:fs";
import { join } from "node:path";
import { once } from "node:events";
import { describe, expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "./harness.ts";

const ENTRY = join(import.meta.dirname, "../dist/lattice.js");

function lattice(data: string, argv: readonly string[], input = "") {
  const { status, stdout, stderr } = spawnSync(process.execPath, [ENTRY, "--data", data, ...argv], {
    input,
    encoding: "utf8",
  });
  return { code: status, out: stdout, err: stderr };
}

/** `before` is a program that starts the daemon, with its arguments. */
async function startDaemon(
  data: string,
  before: readonly string[] = [],
): Promise<ChildProcessWithoutNullStreams> {
  const [program, ...words] = [...before, process.execPath];
  const daemon = spawn(program, [
    ...words,
    ENTRY,
    "--data",
    data,
    "--daemon",
    "--listen",
    "127.0.0.1",
    "--no-web",
  ]);
  onTestFinished(() => void daemon.kill("SIGKILL"));
  const [line] = (await once(daemon.stdout, "data")) as [Buffer];
  expect(line.toString()).toMatch(new RegExp(`^lattice: node [0-9a-f]{8} ready, data ${data}\n$`));
  return daemon;
}

describe("the built command", () => {
  test("is executable and prints its help", () => {
    accessSync(ENTRY, constants.X_OK);
    expect(spawnSync(process.execPath, [ENTRY, "--help"], { encoding: "utf8" })).toMatchObject({
      status: 0,
      stderr: "",
    });
  });

  test.skipIf(!existsSync("/dev/full"))(
    "fails if its output cannot be written (skipped without /dev/full)",
    () => {
      const full = openSync("/dev/full", "w");
      onTestFinished(() => closeSync(full));
      const { status, stderr } = spawnSync(process.execPath, [ENTRY, "--help"], {
        encoding: "utf8",
        stdio: ["ignore", full, "pipe"],
      });
      expect({ status, stderr }).toEqual({
        status: 1,
        stderr:
          "error: cannot write the output: the disk is full; free some space, or redirect it to another place\n",
      });
    },
  );

  test("continues as a daemon when its output is no longer read", async () => {
    const data = temporaryDirectory();
    const words = [ENTRY, "--data", data, "--daemon", "--listen", "127.0.0.1", "--web", "0"];
    const daemon = spawn(process.execPath, words);
    onTestFinished(() => void daemon.kill("SIGKILL"));
    daemon.stdout.destroy();
    let log = "";
    daemon.stderr.on("data", (part: Buffer) => (log += part.toString()));
    while (!log.includes("node started")) await once(daemon.stderr, "data");
    expect(lattice(data, ["store", "list"])).toEqual({ code: 0, out: "", err: "" });
    daemon.kill("SIGTERM");
    expect(await once(daemon, "close")).toEqual([0, null]);
    expect(log).toContain("node stops");
  });

  test("hands simple commands to the daemon, and gets what it would have printed itself", async () => {
    const data = temporaryDirectory();
    const daemon = await startDaemon(data);
    lattice(data, ["store", "create", "--root"]);
    const moduleCount = (...argv: string[]): number => {
      const env = { ...process.env, NODE_DEBUG: "esm" };
      const { stderr } = spawnSync(process.execPath, [ENTRY, "--data", data, ...argv], { env });
      return new Set(String(stderr).match(/file:\S+?\.js/g)).size;
    };
    expect(2 * moduleCount("put", "a", "1")).toBeLessThan(moduleCount("store", "list"));
    expect(statSync(join(data, "command.sock")).mode & 0o077).toBe(0);
    const lines = ["get a", "get b", "put", "put b -"];
    const answers = () => lines.map((line) => lattice(data, line.split(" "), "piped"));
    const relayed = answers();
    expect(relayed.slice(0, 3)).toMatchObject([
      { code: 0, out: "1\n" },
      { code: 1, out: "", err: "error: not found\n" },
      { code: 2, out: "" },
    ]);
    renameSync(join(data, "command.sock"), join(data, "moved.sock"));
    lattice(data, ["delete", "b"]);
    expect(answers()).toEqual(relayed);
    renameSync(join(data, "moved.sock"), join(data, "command.sock"));
    daemon.kill("SIGKILL");
    await once(daemon, "close");
    expect(lattice(data, ["--embedded", "get", "a"]).out).toBe("1\n");
    expect(lattice(data, ["get", "a"]).err).not.toContain("command.sock");
  });

  test("also ends the calling script at Ctrl-C", async () => {
    const data = temporaryDirectory();
    await startDaemon(data);
    lattice(data, ["store", "create", "--root"]);
    const line = '"$0" "$@" watch; echo "went on with $?"';
    const script = spawn("sh", ["-c", line, process.execPath, ENTRY, "--data", data], { detached: true });
    let out = "";
    script.stdout.on("data", (part: Buffer) => (out += part.toString()));
    while (!out.includes("ready")) await once(script.stdout, "data");
    // Like a terminal, sends the signal to the whole group.
    process.kill(-script.pid!, "SIGINT");
    expect(await once(script, "close")).toEqual([null, "SIGINT"]);
    expect(out).toBe("ready\n");
  });

  test("continues under nohup when the terminal closes", async () => {
    const data = temporaryDirectory();
    const daemon = await startDaemon(data, ["nohup"]);
    lattice(data, ["store", "create", "--root"]);
    // With a single command, bash replaces itself by that command.
    const watching = spawn("bash", ["-c", 'nohup "$0" "$@" watch', process.execPath, ENTRY, "--data", data]);
    onTestFinished(() => void watching.kill("SIGKILL"));
    let out = "";
    watching.stdout.on("data", (part: Buffer) => (out += part.toString()));
    while (!out.includes("ready")) await once(watching.stdout, "data");
    for (const each of [daemon, watching]) each.kill("SIGHUP");
    expect(lattice(data, ["put", "still", "there"])).toEqual({ code: 0, out: "", err: "" });
    while (!out.includes("there")) await once(watching.stdout, "data");
  });

  test("serves commands from a daemon, which shuts down cleanly", async () => {
    const data = temporaryDirectory();
    const daemon = await startDaemon(data);
    const created = lattice(data, ["store", "create", "--root"]);
    expect(created).toMatchObject({ code: 0, err: "" });
    expect(lattice(data, ["put", "hello", "world", "--store", created.out.trim()])).toMatchObject({
      code: 0,
    });
    expect(lattice(data, ["get", "hello", "--json"]).out).toBe('{"value":"world","conflicted":false}\n');
    expect(lattice(data, ["--daemon"])).toMatchObject({ code: 1, out: "" });
    daemon.kill("SIGTERM");
    expect(await once(daemon, "exit")).toEqual([0, null]);
    expect(lattice(data, ["get", "hello"]).err).toContain("lattice --daemon");
  });
});
