/**
 * Colors for text by its meaning. Only this file defines colors; output to pipes and files has none.
 */
import type { Environment } from "../world.ts";
import { escapeText } from "./text.ts";

export type Tone =
  | "title"
  | "id"
  | "faint"
  | "error"
  | "warning"
  | "good"
  | "prompt"
  | "shown"
  | "code"
  | Lane;
type Lane = `lane${0 | 1 | 2 | 3 | 4 | 5}`;

export type Paint = (tone: Tone, text: string) => string;

export const COLOR_CHOICES = ["auto", "always", "never"] as const;
export type ColorChoice = (typeof COLOR_CHOICES)[number];

const CODES: Readonly<Record<Tone, string>> = {
  title: "1",
  id: "33",
  faint: "2",
  error: "1;31",
  warning: "33",
  good: "32",
  prompt: "1;36",
  shown: "1",
  code: "97;40",
  lane0: "32",
  lane1: "35",
  lane2: "36",
  lane3: "34",
  lane4: "31",
  lane5: "33",
};
const LANE_COUNT = 6;

export const plainPaint: Paint = (_tone, text) => text;

const colourPaint: Paint = (tone, text) => (text === "" ? "" : `\u001b[${CODES[tone]}m${text}\u001b[0m`);

/** Follows NO_COLOR (https://no-color.org) and FORCE_COLOR, as Node does. `--color` overrides both. */
export function paintFor(
  choice: ColorChoice,
  { isTerminal, env }: { isTerminal: boolean; env: Environment },
): Paint {
  return isColoured(choice, isTerminal, env) ? colourPaint : plainPaint;
}

function isColoured(choice: ColorChoice, isTerminal: boolean, env: Environment): boolean {
  if (choice !== "auto") return choice === "always";
  if ((env["NO_COLOR"] ?? "") !== "") return false;
  const forced = env["FORCE_COLOR"];
  if (forced !== undefined) return forced !== "0" && forced !== "false";
  return isTerminal && env["TERM"] !== "dumb";
}

/** Colors each lane of a graph differently. Lanes are two characters wide. */
export function paintLanes(paint: Paint, line: string): string {
  return [...line]
    .map((character, at) => {
      const lane: Lane = `lane${(Math.floor(at / 2) % LANE_COUNT) as 0 | 1 | 2 | 3 | 4 | 5}`;
      return character === " " ? character : paint(lane, character);
    })
    .join("");
}

/** Matches a color of this file, or else one character that `escapeText` may change, except line breaks and tabs. */
const COLOR_OR_CONTROL = new RegExp(
  `\\u001b\\[(?:0|${Object.values(CODES).join("|")})m|(?![\\n\\t])[\\p{Cc}\\u2028-\\u2069]`,
  "gu",
);

/** Like `escapeText`, but keeps the colors of this file, line breaks and tabs. */
export function escapePainted(text: string): string {
  return text.replace(COLOR_OR_CONTROL, (found) => (found.length > 1 ? found : escapeText(found)));
}

/** Removes colors, for example to measure the width. */
export function unpainted(text: string): string {
  return text.replaceAll(/\u001b\[[0-9;]*m/g, "");
}
