/**
 * Gives a recovery phrase to the user: in a file, on standard output, or at a terminal. The device may delete its own
 * copy afterwards, so a delivery throws unless the words have been written.
 */
import { LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { oneLine } from "../print/text.ts";
import { assertCanCreate, writeSecretFile } from "../written-files.ts";
import { SAVE_PHRASE_FLAG } from "./phrase-flags.ts";
import { showUntilCopied } from "./show-phrase.ts";

/** Throws what a delivery would, as far as that shows in advance. Call it before a step that cannot be undone. */
export function assertDeliverable(context: Context, args: CommandArguments): void {
  deliveryOf(context, args);
  const path = args.value(SAVE_PHRASE_FLAG.name);
  if (path !== undefined && path !== "-") assertCanCreate(path);
}

export function deliveryOf(
  context: Context,
  args: CommandArguments,
  keepers: readonly string[] = [],
): (phrase: string) => Promise<void> {
  const { ask, output } = context;
  const { console } = context.session.options;
  const path = args.value(SAVE_PHRASE_FLAG.name);
  const notes =
    keepers.length === 0
      ? []
      : [
          `a recovery also needs the address of a keeper, so keep it with the phrase: ${oneLine(keepers.join(" or "))}`,
        ];
  if (path === "-" && output.json)
    throw new UsageError("use either --json or --save-phrase -, not both: both write to standard output");
  if (path !== undefined)
    return async (phrase) => {
      if (path === "-") await print(context, phrase);
      else writeSecretFile(path, `${phrase}\n`);
      output.note("keep the phrase secret and away from this device: anyone who has it can act as you");
      for (const text of notes) output.note(text);
    };
  if (ask === undefined || !console.isTerminal)
    throw new UsageError("there is no terminal to show the recovery phrase; use --save-phrase FILE");
  return (phrase) => showUntilCopied(context, { phrase, notes }, ask);
}

/** Nothing shows whether printed words were kept, so the user must hear of the assumption. `rest` says how to check it. */
export function noteIfPrinted({ output }: Context, args: CommandArguments, rest: string): void {
  if (args.value(SAVE_PHRASE_FLAG.name) !== "-") return;
  output.note(
    `Lattice cannot see where the printed words went; it assumes that you have saved them, ${rest}`,
  );
}

/** A pipe takes the words while its reader lives. What that program does with them, no writer can know. */
async function print({ session }: Context, phrase: string): Promise<void> {
  if (await session.options.console.outAndWait(phrase)) return;
  throw new LatticeError(
    "failed-precondition",
    "cannot print the phrase, because the output is closed or full: check where it goes, or use --save-phrase FILE",
  );
}
