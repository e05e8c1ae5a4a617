import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../harness/daemons/index.ts";
import { mayMount, onMount } from "../../harness/mount.ts";

const PROGRAM = join(import.meta.dirname, "full-disk.program.ts");

it.skipIf(!mayMount)(
  "a full disk is reported, loses no acknowledged writes and causes no lasting damage",
  () => {
    const path = temporaryDirectory();
    const { code, err } = onMount({ path, options: "size=40m", program: PROGRAM, args: [path] });
    expect(code, err).toBe(0);
  },
);

it.skipIf(!mayMount)("a command that cannot write its file says why, and leaves no part of it", () => {
  const path = temporaryDirectory();
  const program = join(import.meta.dirname, "full-output.program.ts");
  const { code, err } = onMount({ path, options: "size=64k", program, args: [path, temporaryDirectory()] });
  expect(code, err).toBe(0);
});
