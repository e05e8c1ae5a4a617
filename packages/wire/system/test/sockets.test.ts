import { existsSync } from "node:fs";
import { link, mkdir, readdir, readFile, rename, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:net";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { failureOf } from "../../../../test/harness/failure-of.ts";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { checkedSocketPath, claimSocket, isListening, system } from "../src/index.ts";
import { throughDescriptor, throughLink } from "../src/posix/short-path.ts";

async function listen(path: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(path, resolve));
  onTestFinished(() => void server.close());
  return server;
}

/** Creates the socket file that a killed process leaves behind. */
async function leaveStale(path: string): Promise<void> {
  let server: Server;
  const own = await claimSocket(`${path}.own`, async (address) => void (server = await listen(address)));
  await link(`${path}.own`, path);
  await own.release();
  await new Promise((resolve) => server.close(resolve));
  expect(system.isSocket(path)).toBe(true);
}

async function claim(path: string): Promise<{ release(): Promise<void> }> {
  return await claimSocket(path, async (bound) => void (await listen(bound)));
}

test("a socket gets its name only when it is private", async () => {
  const directory = temporaryDirectory();
  const path = join(directory, "s.sock");
  await claimSocket(path, async (bound) => {
    await listen(bound);
    expect(await readdir(directory)).not.toContain("s.sock");
  });
  expect(system.exposureOf(path).isPrivate).toBe(true);
  expect(await readdir(directory)).toEqual(["s.sock"]);
  expect(await isListening(path)).toBe(true);
});

test("a socket replaces that of a dead process", async () => {
  const path = join(temporaryDirectory(), "s.sock");
  await leaveStale(path);
  expect(await isListening(path)).toBe(false);
  await claim(path);
  expect(await isListening(path)).toBe(true);
});

test("a socket does not replace one that is in use", async () => {
  const directory = temporaryDirectory();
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
    const directory = temporaryDirectory();
    const path = join(directory, "s.sock");
    if (isStale) await leaveStale(path);
    const results = await Promise.allSettled(Array.from({ length: count }, () => claim(path)));
    expect(results.filter(({ status }) => status === "fulfilled")).toHaveLength(1);
    expect(await isListening(path)).toBe(true);
    expect(await readdir(directory)).toEqual(["s.sock"]);
  }
});

test("a file that is not a socket is never removed", async () => {
  const path = join(temporaryDirectory(), "notes.txt");
  await writeFile(path, "mine");
  expect((await failureOf(claim(path))).code).toBe("already-exists");
  expect(await readFile(path, "utf8")).toBe("mine");
});

test("a closed socket removes only its own file", async () => {
  const directory = temporaryDirectory();
  const path = join(directory, "s.sock");
  const first = await claim(path);
  await first.release();
  expect(await readdir(directory)).toEqual([]);
  await claim(path);
  await first.release();
  expect(await isListening(path)).toBe(true);
});

test("an error says what is wrong with a path", async () => {
  const directory = temporaryDirectory();
  const missing = await failureOf(claim(join(directory, "missing", "s.sock")));
  expect(missing).toMatchObject({
    code: "not-found",
    message: `no directory ${join(directory, "missing")} for the socket`,
  });
  expect(checkedSocketPath("a/../s.sock")).toBe(join(process.cwd(), "s.sock"));
});

test("a socket works in a directory with a long path, and is private there", async () => {
  const directory = join(temporaryDirectory(), "Mes données ".repeat(12).trim());
  await mkdir(directory);
  const path = join(directory, "s.sock");
  await leaveStale(path);
  const own = await claim(path);
  expect([await isListening(path), system.exposureOf(path).isPrivate]).toEqual([true, true]);
  expect((await failureOf(claim(path))).code).toBe("in-use");
  await own.release();
  expect(await readdir(directory)).toEqual([]);
  expect(await isListening(join(directory, "missing", "s.sock"))).toBe(false);
});

if (process.platform === "linux")
  test.each([throughDescriptor, throughLink])(
    "an alias follows a replaced directory (%#)",
    async (aliasOf) => {
      const directory = join(temporaryDirectory(), "d".repeat(120));
      await mkdir(directory);
      const short = aliasOf(join(directory, "s.sock"));
      expect(await isListening(short.path)).toBe(false);
      await rename(directory, `${directory}.old`);
      await mkdir(directory);
      await claim(join(directory, "s.sock"));
      const { path } = short;
      expect(await isListening(path)).toBe(true);
      short[Symbol.dispose]();
      expect(existsSync(dirname(path))).toBe(false);
      expect(await readdir(directory)).toEqual(["s.sock"]);
    },
  );

if (system.socketPathBytesMax < Infinity)
  test("a name that the system would cut is refused", () => {
    expect(() => checkedSocketPath(`/${"x".repeat(system.socketPathBytesMax)}`)).toThrow("the maximum is");
  });
