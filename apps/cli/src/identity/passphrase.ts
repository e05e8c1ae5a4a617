/** Gets a passphrase from a file, the environment or the terminal. */
import { decodeText, LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { readSmallFile } from "./small-file.ts";

/** Returns undefined if neither a flag nor the environment sets a passphrase. */
export async function givenPassphrase(
  { session }: Context,
  args: CommandArguments,
): Promise<string | undefined> {
  const path = args.value("passphrase-file");
  if (path !== undefined) return notEmpty(await firstLine(path));
  const text = session.options.env["LATTICE_PASSPHRASE"];
  // An empty variable is an error, because the user expects the file to be encrypted.
  return text === undefined ? undefined : notEmpty(text);
}

/** Asks with each prompt; all answers must be equal. */
export async function askPassphrase({ ask }: Context, prompts: readonly string[]): Promise<string> {
  if (ask === undefined) {
    throw new UsageError(
      "there is no terminal to ask for a passphrase; use --passphrase-file or LATTICE_PASSPHRASE",
    );
  }
  const [first, ...others] = (await ask(prompts)) as [string, ...string[]];
  if (others.some((other) => other !== first)) {
    throw new LatticeError("invalid-argument", "the passphrases differ: try again");
  }
  return notEmpty(first);
}

async function firstLine(path: string): Promise<string> {
  const text = decodeText(await readSmallFile(path));
  if (text !== undefined) return text.split(/[\r\n]/, 1)[0]!;
  throw new LatticeError("invalid-argument", `${path} is not a text file: save the passphrase as UTF-8 text`);
}

function notEmpty(passphrase: string): string {
  if (passphrase !== "") return passphrase;
  throw new LatticeError("invalid-argument", "the passphrase is empty: choose one of several words");
}
