/** A short `pnpm chaos`, without full disks, which need their own file systems. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { CURRENT } from "../../harness/clusters/programs.ts";
import { effort, SEED } from "../../harness/effort.ts";
import { allFaults } from "./faults/all.ts";
import { unmount, wipe } from "./faults/lost-directories.ts";
import { runChaos } from "./run-chaos.ts";

const SECONDS = effort(8, 30);
const OPENING = [unmount, wipe];

it("a cluster under load that is killed, stopped, wiped and cut off keeps its promises", async () => {
  const directory = mkdtempSync(join(tmpdir(), "lattice-chaos-"));
  const account: string[] = [];
  const result = await runChaos({
    program: CURRENT,
    size: 3,
    seconds: SECONDS,
    seed: SEED,
    // Huge requests take too long, and an overloaded machine has elections without them.
    faults: allFaults.filter((fault) => !fault.name.startsWith("huge") && !OPENING.includes(fault)),
    opening: OPENING,
    directory,
    clients: 4,
    pauseMsMax: effort(100, 20),
    tell: (line) => account.push(line),
  });
  expect(result.faults, `seed ${SEED}, in ${directory}\n${account.join("\n")}`).toEqual([]);
  expect(result.verdict).toBe("linearizable");
  expect(result.writes).toBeGreaterThan(0);
  rmSync(directory, { recursive: true, force: true });
});
