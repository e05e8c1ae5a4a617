import { LatticeError } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import { expect, it, vi } from "vitest";
import { noRandom, World } from "../../../../test/harness/stores/world.ts";
import { begin } from "../../src/driver/open-store.ts";
import { LOG_TABLES, rebuildStore, type StorePlace } from "../../src/index.ts";

it("a rebuild that fails on a disk error closes both logs and removes the new one", async () => {
  const world = new World();
  const refuse = () => Promise.reject(new LatticeError("internal", "the disk failed"));
  const log = new MemoryStorage({ tables: LOG_TABLES });
  begin(log, world.genesis, noRandom);
  const fresh = new MemoryStorage({ tables: LOG_TABLES, disk: refuse });
  const removeNewLog = vi.fn<() => void>();
  const place = { openLog: () => log, openNewLog: () => fresh, removeNewLog } as unknown as StorePlace;
  await expect(rebuildStore(place, noRandom)).rejects.toThrow("the disk failed");
  expect([log.isClosed, fresh.isClosed]).toEqual([true, true]);
  expect(removeNewLog).toHaveBeenCalledOnce();
});
