import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const NAME_SPACE = ["--user", "--map-root-user", "--mount"];
const mayMount = spawnSync("unshare", [...NAME_SPACE, "mount", "-t", "tmpfs", "tmpfs", "/mnt"]).status === 0;

test.skipIf(!mayMount)(
  "a repair without room for a second state says what to delete, and then succeeds",
  () => {
    const program = fileURLToPath(new URL("full-disk.program.ts", import.meta.url));
    const node = [process.execPath, "--conditions=@lattice/source"];
    const { status, stderr } = spawnSync("unshare", [...NAME_SPACE, ...node, program], { encoding: "utf8" });
    expect(status, stderr).toBe(0);
  },
);
