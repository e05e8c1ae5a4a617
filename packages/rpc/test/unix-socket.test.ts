import { link, lstat, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:net";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { failureOf } from "../../../test/harness/failure-of.ts";
import {
  checkedSocketPath,
  claimSocket,
  isListening,
  SOCKET_PATH_BYTES_MAX,
} from "../src/wire/unix-socket.ts";
import { scratchDirectory } from "./connections.ts";

async function listen(path: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(path, resolve));
  onTestFinished(() => void server.close());
  return server;
}

/** Creates the socket file that a killed process leaves behind. */
async function leaveStale(path: string): Promise<void> {
  const server = await listen(`${path}.bound`);
  await link(`${path}.bound`, path);
  await new Promise((resolve) => server.close(resolve));
  expect((await lstat(path)).isSocket()).toBe(true);
}

async function claim(path: string): Promise<{ release(): Promise<void> }> {
  return await claimSocket(path, async (bound) => void (await listen(bound)));
}

test("a socket is created in a private directory, and published with mode 0600", async () => {
  const directory = await scratchDirectory();
  const path = join(directory, "s.sock");
  await claimSocket(path, async (bound) => {
    expect(dirname(dirname(bound))).toBe(directory);
    expect((await stat(dirname(bound))).mode & 0o777).toBe(0o700);
    await listen(bound);
    expect(await readdir(directory)).not.toContain("s.sock");
  });
  expect((await stat(path)).mode & 0o777).toBe(0o600);
  expect(await readdir(directory)).toEqual(["s.sock"]);
  expect(await isListening(path)).toBe(true);
});

test("a socket replaces that of a dead process", async () => {
  const path = join(await scratchDirectory(), "s.sock");
  await leaveStale(path);
  expect(await isListening(path)).toBe(false);
  await claim(path);
  expect(await isListening(path)).toBe(true);
});

test("a socket does not replace one that is in use", async () => {
  const directory = await scratchDirectory();
  const path = join(directory, "s.sock");
  await claim(path);
  expect((await failureOf(claim(path))).code).toBe("in-use");
  expect(await isListening(path)).toBe(true);
  expect(await readdir(directory)).toEqual(["s.sock"]);
});

test("only one of many processes gets a free path, and only one of two gets a stale one", async () => {
  for (const { isStale, count } of [
    { isStale: false, count: 8 },
    { isStale: true, count: 2 },
  ]) {
    const directory = await scratchDirectory();
    const path = join(directory, "s.sock");
    if (isStale) await leaveStale(path);
    const results = await Promise.allSettled(Array.from({ length: count }, () => claim(path)));
    expect(results.filter(({ status }) => status === "fulfilled")).toHaveLength(1);
    expect(await isListening(path)).toBe(true);
    expect(await readdir(directory)).toEqual(["s.sock"]);
  }
});

test("a file that is not a socket is never removed", async () => {
  const path = join(await scratchDirectory(), "notes.txt");
  await writeFile(path, "mine");
  expect((await failureOf(claim(path))).code).toBe("already-exists");
  expect(await readFile(path, "utf8")).toBe("mine");
});

test("a closed socket removes only its own file", async () => {
  const directory = await scratchDirectory();
  const path = join(directory, "s.sock");
  const first = await claim(path);
  await first.release();
  expect(await readdir(directory)).toEqual([]);
  await claim(path);
  await first.release();
  expect(await isListening(path)).toBe(true);
});

test("an error says what is wrong with a path", async () => {
  const directory = await scratchDirectory();
  const missing = await failureOf(claim(join(directory, "missing", "s.sock")));
  expect(missing).toMatchObject({
    code: "not-found",
    message: `no directory ${join(directory, "missing")} for the socket`,
  });
  expect(() => checkedSocketPath(`/${"x".repeat(SOCKET_PATH_BYTES_MAX)}`)).toThrow("the maximum is");
  expect(checkedSocketPath("a/../s.sock")).toBe(join(process.cwd(), "s.sock"));
});
