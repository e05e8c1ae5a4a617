import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { median, timed } from "../report.ts";

/** A library has only those that apply to it. */
export interface Figures {
  readonly importMs?: number;
  readonly diskBytes?: number;
  readonly downloadBytes?: number;
  readonly joinMs?: number;
  readonly joinMemoryBytes?: number;
  readonly searchMs?: number;
  readonly pageJoinMs?: number;
  readonly pageBytes?: number;
}

const SEARCH_ROUNDS = 5;

/** `search` counts the rows with a word that none has. */
export async function searchMsOf(search: () => number | Promise<number>): Promise<number> {
  const all: number[] = [];
  while (all.length < SEARCH_ROUNDS)
    all.push(
      await timed(async () => {
        if ((await search()) !== 0) throw new Error("a search finds a row that does not match");
      }),
    );
  return median(all);
}

export function diskBytesOf(directory: string): number {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true });
  return entries.reduce(
    (sum, { parentPath, name }) => sum + 512 * statSync(join(parentPath, name)).blocks,
    0,
  );
}
