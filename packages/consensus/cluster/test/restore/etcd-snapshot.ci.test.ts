import { mkdtempSync, rmSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KeySpace } from "@lattice/mvcc";
import { MemoryStorage } from "@lattice/storage";
import { expect, it, onTestFinished } from "vitest";
import { STATE_TABLES } from "../../src/machine/etcd-machine.ts";
import { EtcdDatabase } from "../../src/restore/etcd-database.ts";
import { openEtcdSnapshot } from "../../src/restore/etcd-snapshot.ts";

it("a snapshot for etcd leaves out the checkpoint of a lease", async () => {
  const storage = new MemoryStorage({ tables: STATE_TABLES });
  storage.transaction((table) =>
    new KeySpace(table).write(table, (keys) => {
      keys.grantLease({ id: 7n, ttl: 600n });
      keys.checkpointLeases([{ id: 7n, remainingSeconds: 5 }]);
    }),
  );
  await storage.checkpoint();
  const directory = mkdtempSync(join(tmpdir(), "lattice-snapshot-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { signal } = new AbortController();
  await using snapshot = await openEtcdSnapshot(storage.view(), { log: () => {}, signal });
  await writeFile(join(directory, "db"), snapshot.pieces());
  using database = new EtcdDatabase(join(directory, "db"));
  expect([...database.leases()]).toEqual([{ id: 7n, ttlSeconds: 600, remainingSeconds: 0 }]);
});
