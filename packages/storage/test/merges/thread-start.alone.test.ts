import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { u64be } from "@lattice/model";
import { expect, it, vi } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { openLmdbStorage } from "../../src/index.ts";
import { THREAD_START_FACTOR } from "../../src/limits.ts";

const ROW = new Uint8Array(10_000);

it("starts the thread only when the storages of the process have together merged enough", async () => {
  const requests = vi.spyOn(Worker.prototype, "postMessage");
  const options = {
    tables: ["t"],
    durability: "journal",
    frameBytesMax: 0,
    inPlaceBytesMax: ROW.length + 200,
  } as const;
  await using first = openLmdbStorage({ path: join(temporaryDirectory(), "a.db"), ...options });
  await using second = openLmdbStorage({ path: join(temporaryDirectory(), "b.db"), ...options });
  const write = async (number: number) => {
    const storage = number % 2 === 0 ? first : second;
    storage.transaction((table) => table("t").put(u64be(number), ROW));
    await storage.flush();
  };
  for (let number = 1; number <= THREAD_START_FACTOR; number++) await write(number);
  expect(requests).toHaveBeenCalledTimes(0);
  for (const more of [1, 2]) await write(THREAD_START_FACTOR + more);
  expect(requests).toHaveBeenCalledTimes(1);
});
