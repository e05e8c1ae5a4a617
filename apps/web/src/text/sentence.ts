import { shownText } from "./shown-text.ts";

/** Turns a message of the node into a sentence. */
export function sentence(text: string): string {
  const shown = shownText(text);
  return shown.charAt(0).toUpperCase() + shown.slice(1) + (/[.?!]$|^$/.test(shown) ? "" : ".");
}
