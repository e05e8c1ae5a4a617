/** Runs only on Windows. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { claimSocket, isListening, system } from "../../../packages/wire/system/src/index.ts";
import { currentUser, descriptorOf, makePrivate } from "../../../packages/wire/system/src/windows/privacy.ts";
import {
  ALL_RIGHTS,
  encodePrivateDescriptor,
} from "../../../packages/wire/system/src/windows/security-descriptor.ts";
import { callWindows, withHandle } from "../../../packages/wire/system/src/windows/win32.ts";
import { temporaryDirectory } from "../../harness/temporary-directory.ts";
import { until } from "../../harness/until.ts";

async function served(): Promise<{ path: string; pipe: string }> {
  const path = join(temporaryDirectory(), "s.sock");
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await claimSocket(path, (address) => new Promise((resolve) => server.listen(address, resolve)));
  return { path, pipe: readFileSync(path, "utf8") };
}

it("a pipe belongs to this user, and lets nobody else in", async () => {
  const { path, pipe } = await served();
  const user = currentUser();
  expect(descriptorOf(pipe)).toEqual({ owner: user, grants: [{ sid: user, rights: ALL_RIGHTS }] });
  expect(system.socketAddress(path)).toBe(pipe);
});

it("a client does not connect to the pipe of another owner", async () => {
  const path = join(temporaryDirectory(), "s.sock");
  const server = createServer((socket) => socket.destroy());
  const pipe = String.raw`\\.\pipe\lattice-${"1".repeat(32)}`;
  onTestFinished(() => void server.close());
  await once(server.listen(pipe), "listening");
  writeFileSync(path, pipe);
  makePrivate(pipe);
  expect(await isListening(path)).toBe(true);
  const set = "int SetKernelObjectSecurity(intptr_t handle, uint32_t parts, void *descriptor)";
  const other = encodePrivateDescriptor("S-1-5-32-544");
  expect(withHandle(pipe, 0x80000, (handle) => callWindows("advapi32.dll", set, handle, 1, other))).toBe(1);
  // A pipe counts as busy until its server, which is this thread, has taken the earlier connections.
  await until(async () => expect(await isListening(path)).toBe(false));
});

it("a client follows no file that names something else", async () => {
  const { path } = await served();
  writeFileSync(path, String.raw`\\server\pipe\lattice-${"0".repeat(32)}`);
  expect([system.isSocket(path), system.socketAddress(path)]).toEqual([false, join(path, "closed")]);
});
