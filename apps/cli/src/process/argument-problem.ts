/**
 * Node replaces invalid UTF-8 in arguments by U+FFFD, which would make different keys equal. Only the original bytes show
 * whether the user has written that character.
 */
import { isUtf8 } from "node:buffer";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";

const COMMAND_LINE = "/proc/self/cmdline";
const FOR_BYTES = 'write other bytes as hex:… in a command without "--"';

/** Returns why the arguments of this process, which are the last words of its command line, cannot be used as text. */
export function argumentProblem(argv: readonly string[]): string | undefined {
  // Windows passes arguments as UTF-16.
  if (process.platform === "win32" || !argv.some((word) => word.includes("\ufffd"))) return undefined;
  // With npx, another process of Node has decoded the arguments before.
  if (process.env["npm_command"] !== undefined || !existsSync(COMMAND_LINE))
    return `an argument has U+FFFD or invalid UTF-8, which look the same here: give such text in a script to "lattice -", and ${FOR_BYTES}`;
  const words = readFileSync(COMMAND_LINE, "latin1")
    .split("\0")
    .slice(-1 - argv.length);
  if (words.every((word) => isUtf8(Buffer.from(word, "latin1")))) return undefined;
  return `an argument is not valid UTF-8: convert text to UTF-8, and ${FOR_BYTES}`;
}
