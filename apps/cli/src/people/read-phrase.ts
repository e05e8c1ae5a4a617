/** Gets a recovery phrase from a file, standard input, the environment or the terminal. The node checks its words. */
import { decodeText, LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import { SECRET_BYTES_MAX } from "../files/read-bounded.ts";
import { readInput } from "../files/read-input.ts";
import { readSmallFile } from "../identity/small-file.ts";
import type { Context } from "../line/context.ts";
import { PHRASE_FILE_FLAG } from "./phrase-flags.ts";

export async function readPhrase(context: Context, args: CommandArguments): Promise<string> {
  const path = args.value(PHRASE_FILE_FLAG.name);
  const text =
    path === undefined
      ? (context.session.options.env["LATTICE_PHRASE"] ?? (await askForPhrase(context)))
      : await readText(context, path);
  const phrase = text.trim().split(/\s+/).join(" ");
  // The node would take an empty phrase for none.
  if (phrase === "")
    throw new LatticeError("invalid-argument", "the recovery phrase is empty: give its twelve words");
  return phrase;
}

async function askForPhrase({ ask }: Context): Promise<string> {
  if (ask === undefined)
    throw new UsageError(
      "there is no terminal to ask for the recovery phrase; use --phrase-file or LATTICE_PHRASE",
    );
  return (await ask(["Recovery phrase (not shown): "]))[0]!;
}

export async function readText(context: Context, path: string): Promise<string> {
  // A terminal would show the words.
  if (path === "-" && context.ask !== undefined) return await askForPhrase(context);
  const bytes = await (path === "-"
    ? readInput(context, SECRET_BYTES_MAX)
    : readSmallFile(path, "a recovery phrase"));
  if (bytes === undefined)
    throw new UsageError("standard input has the script: give --phrase-file a file, or use LATTICE_PHRASE");
  const text = decodeText(bytes);
  if (text !== undefined) return text;
  throw new LatticeError("invalid-argument", `${path} is not a text file: save the phrase as UTF-8 text`);
}
