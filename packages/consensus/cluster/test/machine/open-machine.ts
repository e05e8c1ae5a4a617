import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openLmdbStorage } from "@lattice/storage";
import { onTestFinished } from "vitest";
import { EtcdMachine, STATE_TABLES, type EtcdMachineOptions } from "../../src/machine/etcd-machine.ts";

export function openMachine(options: Partial<EtcdMachineOptions> = {}): EtcdMachine {
  const directory = mkdtempSync(join(tmpdir(), "lattice-"));
  const machine = new EtcdMachine({
    directory,
    openStorage: (path) => openLmdbStorage({ path, tables: STATE_TABLES, durability: "checkpoint" }),
    nowMs: () => 0,
    ...options,
  });
  onTestFinished(async () => {
    await machine.close();
    rmSync(directory, { recursive: true });
  });
  return machine;
}
