import { system } from "@lattice/system";
import type { Context } from "./context.ts";
import { quoteWord } from "./quote.ts";

/**
 * Formats a command so that the user can paste it at the prompt or in the shell, wherever this command was typed. With
 * `store`, it goes to that store, whichever one is selected by then.
 */
export function pastedCommand(
  context: Context,
  words: readonly string[],
  store = context.storeQuery,
): string {
  const { mode, typedBefore } = context.session.options;
  const quote = mode === "one-shot" ? system.quote : quoteWord;
  if (store === undefined) return [...typedBefore, ...words].map(quote).join(" ");
  const storeAt = typedBefore.indexOf("--store");
  const before = storeAt < 0 ? typedBefore : typedBefore.toSpliced(storeAt, 2);
  return [...before, ...words, "--store", store].map(quote).join(" ");
}
