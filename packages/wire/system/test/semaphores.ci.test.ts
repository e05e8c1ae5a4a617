/** Linux has the same semaphores as macOS. test/platforms tries them with LMDB itself. */
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { claimSemaphores } from "../src/macos/semaphores.ts";
import { callC } from "../src/posix/c-library.ts";

const IPC_RMID = 0;

/** Returns the id of the semaphores that LMDB would get. */
function claimed(lock: string): number {
  claimSemaphores(lock);
  const key = callC("int ftok(const char *path, int project)", lock, 77);
  const id = Number(callC("int semget(int key, int count, int flags)", key, 3, 0));
  onTestFinished(() => void callC("int semctl(int id, int number, int command)", id, 0, IPC_RMID));
  return id;
}

function newLock(): string {
  const lock = join(temporaryDirectory(), "log.db-lock");
  writeFileSync(lock, Buffer.alloc(100));
  return lock;
}

it("a lock file whose key another database has is replaced", () => {
  const lock = newLock();
  const ofOther = claimed(lock);
  expect([-1, ofOther]).not.toContain(claimed(lock));
  expect([readdirSync(dirname(lock)), statSync(lock).size]).toEqual([["log.db-lock"], 100]);
});

it("the semaphores that a killed process has left are used again", () => {
  const lock = newLock();
  const left = claimed(lock);
  const start = Buffer.alloc(100);
  start.writeUInt32LE(0xbeefc0de, 0);
  start.writeInt32LE(left, 20);
  writeFileSync(lock, start);
  expect(claimed(lock)).toBe(left);
});
