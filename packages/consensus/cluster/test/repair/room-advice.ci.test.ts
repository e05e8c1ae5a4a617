import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { randomBytes } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { expect, onTestFinished, test } from "vitest";
import { withRoomAdvice } from "../../src/repair/room-advice.ts";

const FULL = new LatticeError("disk-full", "the disk is full");

/** Each part has a file of 2 MiB in a subdirectory. */
function directoryWith(parts: readonly string[]): string {
  const directory = mkdtempSync(join(tmpdir(), "lattice-room-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const part of parts) {
    mkdirSync(join(directory, part, "1"), { recursive: true });
    writeFileSync(join(directory, part, "1", "state.db"), randomBytes(2 << 20), { flush: true });
  }
  return directory;
}

test("the error of a full disk names all damaged data with its size, and nothing else", () => {
  const directory = directoryWith(["state", "damaged-state-2", "damaged-state"]);
  const kept = join(directory, "damaged-state");
  expect(withRoomAdvice(FULL, directory)).toMatchObject({
    code: "disk-full",
    message:
      "the disk is full; if another member is healthy, delete the damaged data in " +
      `${kept} (2.0 MiB), ${kept}-2 (2.0 MiB), or else move it to another disk`,
  });
});

test("there is no advice without damaged data, or for another error", () => {
  expect(withRoomAdvice(FULL, directoryWith(["state"]))).toMatchObject({ message: FULL.message });
  const other = new LatticeError("corrupt", "the log is damaged");
  expect(withRoomAdvice(other, directoryWith(["damaged-state"]))).toBe(other);
});
