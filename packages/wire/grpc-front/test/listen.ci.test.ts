import { existsSync, linkSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { assertCanListen, listen } from "../src/listen.ts";

function socketAt(name: string): { host: string; port: number } {
  const directory = mkdtempSync(join(tmpdir(), "lattice-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return { host: join(directory, name), port: 0 };
}

test("a Unix socket is taken over only after its server is gone", async () => {
  const address = socketAt("live");
  const server = createServer();
  await listen(server, address);
  await expect(assertCanListen(address)).rejects.toMatchObject({ code: "in-use" });
  // Closing removes only the first name, so the second is what a killed server leaves.
  const stale = { host: `${address.host}-stale`, port: 0 };
  linkSync(address.host, stale.host);
  await server[Symbol.asyncDispose]();
  expect(existsSync(stale.host)).toBe(true);
  await assertCanListen(stale);
  expect(existsSync(stale.host)).toBe(false);
});

test("a file at the path of a socket stays", async () => {
  const address = socketAt("notes");
  writeFileSync(address.host, "keep");
  await expect(assertCanListen(address)).rejects.toThrow("exists and is not a socket");
  expect(readFileSync(address.host, "utf8")).toBe("keep");
});

test.each([
  ["missing/socket", "its directory is missing or not writable"],
  ["x".repeat(110), "use a path of at most 103 bytes"],
])("an unusable path is explained: %#", async (name, text) => {
  await expect(assertCanListen(socketAt(name))).rejects.toThrow(text);
});
