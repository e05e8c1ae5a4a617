/** The flags that say where a recovery phrase comes from. The phrase itself is never an argument. */
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { Flag } from "../line/flags.ts";

const PHRASE_WORD_COUNT = 12;

export const PHRASE_FILE_FLAG: Flag = {
  name: "phrase-file",
  value: "FILE",
  help: "take the recovery phrase from FILE; - is standard input",
};

export const SAVE_PHRASE_FLAG: Flag = {
  name: "save-phrase",
  value: "FILE",
  help: "write the phrase to a new file instead of showing it; - prints it",
};

export const WITHOUT_PHRASE_FLAG: Flag = {
  name: "without-phrase",
  help: "the phrase is lost: do what this device may, and name what remains",
};

export function phraseFlags(purpose: string): readonly Flag[] {
  return [{ name: "phrase", help: `${purpose}; asks for it unless LATTICE_PHRASE is set` }, PHRASE_FILE_FLAG];
}

export function wantsPhrase(args: CommandArguments): boolean {
  return args.has("phrase") || args.value(PHRASE_FILE_FLAG.name) !== undefined;
}

/** Whether the words may contain a phrase, in one argument or in several. */
export function looksLikePhrase(words: readonly string[]): boolean {
  const plain = words.flatMap((word) => word.split(/[\s,=]+/)).filter((word) => /^[a-z]{3,8}$/i.test(word));
  return plain.length >= PHRASE_WORD_COUNT;
}

/** A sentence around a token has many words too. Unlike a phrase, it also has very short and very long ones. */
export function rejectPhraseInProse(words: readonly string[]): void {
  for (const part of words.join(" ").split(/\b(?:[a-z]{1,2}|\w{9,})\b/i)) rejectPhraseIn([part]);
}

/** Otherwise the phrase could become a name that all members see, or a part of an error in a log. */
export function rejectPhraseIn(words: readonly string[]): void {
  if (!looksLikePhrase(words)) return;
  throw new UsageError(
    "a recovery phrase cannot be an argument, because other programs can see those: " +
      "type it when the command asks, or use --phrase-file. Remove it from your shell's history",
  );
}
