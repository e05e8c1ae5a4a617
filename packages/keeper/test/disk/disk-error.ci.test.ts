import { LatticeError } from "@lattice/model";
import { expect, it } from "vitest";
import { diskError } from "../../src/index.ts";

function systemError(code: string, more: object = { path: "/mnt/backup" }): Error {
  return Object.assign(new Error(`${code}: refused, mkdir`), { code, syscall: "mkdir", ...more });
}

it.each([
  ["EROFS", "failed-precondition", "its disk is read-only"],
  ["ENOSPC", "disk-full", "its disk is full"],
  ["EACCES", "permission-denied", "permission is denied"],
  ["EIO", "failed-precondition", "its disk has failed"],
])("says what %s means, also if another error quotes it", (name, code, text) => {
  for (const error of [systemError(name), LatticeError.from(systemError(name))])
    expect(diskError(error)).toMatchObject({
      code,
      message: expect.stringMatching(`^cannot use /mnt/backup: ${text}; [^A-Z]+$`),
    });
});

it("names the target of a copy, or the given place", () => {
  expect(diskError(systemError("EROFS", { path: "/data", dest: "/copy" })).message).toContain("/copy:");
  expect(diskError(systemError("ENOSPC", {}), "/place").message).toContain("/place:");
});

it("leaves an error that has its own words", () => {
  const own = new LatticeError("corrupt", "it is damaged", { cause: systemError("EIO") });
  expect(diskError(own)).toBe(own);
});
