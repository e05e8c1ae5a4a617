/** Shows a new recovery phrase at a terminal, and checks that the user has written it down. */
import { randomInt } from "node:crypto";
import { utf8 } from "@lattice/model";
import type { Ask, Context } from "../line/context.ts";
import { alignRows } from "../print/table.ts";

const CHECKED_WORD_COUNT = 3;
const WORDS_PER_ROW = 3;
/** The second screen of a terminal has no scrollback, so the words leave no trace. */
const ENTER_SCREEN = "\u001b[?1049h\u001b[H\u001b[2J";
const LEAVE_SCREEN = "\u001b[H\u001b[2J\u001b[?1049l";

/** Repeats until the user types the right words or cancels. */
export async function showUntilCopied(
  context: Context,
  { phrase, notes }: { phrase: string; notes: readonly string[] },
  ask: Ask,
): Promise<void> {
  const words = phrase.split(" ");
  let opening = "This is your recovery phrase. Write it on paper, in this order.";
  for (;;) {
    await show(context, { words, opening, notes, ask });
    const places = drawPlaces(words.length);
    const prompts = places.map((at) => `Word ${at + 1} of your copy (not shown): `);
    const answers = await ask(prompts);
    const wrong = places.find((at, index) => answers[index]!.trim().toLowerCase() !== words[at]);
    if (wrong === undefined) return;
    opening = `Word ${wrong + 1} was wrong. Compare your copy with these words.`;
  }
}

async function show(
  { output, session }: Context,
  {
    words,
    opening,
    notes,
    ask,
  }: { words: readonly string[]; opening: string; notes: readonly string[]; ask: Ask },
): Promise<void> {
  const hasScreens = session.options.env["TERM"] !== "dumb";
  const cells = words.map((word, at) => `${String(at + 1).padStart(4)}. ${word}`);
  const rows = Map.groupBy(cells, (_, at) => Math.floor(at / WORDS_PER_ROW));
  if (hasScreens) output.content(utf8(ENTER_SCREEN));
  try {
    output.lines([opening, "", ...alignRows([...rows.values()]), ""]);
    for (const text of notes) output.line(`Note: ${text}`);
    output.line("Anyone who has them can act as you. Lattice keeps no copy.");
    await ask(["Press Enter when you have them. "]);
  } finally {
    if (hasScreens) output.content(utf8(LEAVE_SCREEN));
  }
}

function drawPlaces(wordCount: number): number[] {
  const places = new Set<number>();
  while (places.size < CHECKED_WORD_COUNT) places.add(randomInt(wordCount));
  return [...places].sort((left, right) => left - right);
}
