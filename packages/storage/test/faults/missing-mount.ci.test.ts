import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { refuseMissingMount } from "../../src/mounts/missing-mount.ts";

test.each([
  ["/no such/disk/member", "/no such/disk is not mounted"],
  ["/no such/disk", "/no such/disk is not mounted"],
  ["/no such/disk2/member", undefined],
  ["/no such/mounted/member", undefined],
  ["/no such/former/member", undefined],
])("a new directory %s needs its disk", (directory, expected) => {
  const folder = temporaryDirectory();
  const tables = { wanted: join(folder, "fstab"), mounted: join(folder, "mounts") };
  const mounted = String.raw`/dev/a / ext4 defaults 0 1
/dev/b /no\040such/mounted ext4 defaults 0 2`;
  const others = String.raw`UUID=c  /no\040such/disk/  xfs  nofail
# /dev/d /no\040such/former ext4
/dev/e none swap sw`;
  writeFileSync(tables.mounted, mounted);
  writeFileSync(tables.wanted, `${mounted}\n${others}\n`);
  const refusal = (): string | undefined => {
    try {
      refuseMissingMount(directory, tables);
      return undefined;
    } catch (error) {
      return /and (.*): mount it/.exec(String(error))![1];
    }
  };
  expect(refusal()).toBe(expected);
});
