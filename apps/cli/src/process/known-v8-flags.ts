import { spawnSync } from "node:child_process";
import process from "node:process";

let help: string | undefined;

/** Leaves out the flags that this Node lacks. V8 removes flags without notice, and Node does not start with an unknown one. */
export function knownV8Flags(flags: readonly string[]): string[] {
  const text = (help ??= spawnSync(process.execPath, ["--v8-options"], { encoding: "utf8" }).stdout ?? "");
  return flags.filter((flag) => text.includes(`  --${flag.replaceAll(/^--(no-)?|=.*/g, "")} (`));
}
