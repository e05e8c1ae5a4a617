/** The seed that last found each mutant. It only orders the search, so an outdated one costs nothing but time. */
import { readFileSync, writeFileSync } from "node:fs";

const FILE = new URL("known-seeds.json", import.meta.url);

export function knownSeeds(): Readonly<Record<string, string>> {
  return JSON.parse(readFileSync(FILE, "utf8")) as Record<string, string>;
}

export function recordSeed(mutant: { readonly name: string }, seed: string): void {
  const seeds = { ...knownSeeds(), [mutant.name]: seed };
  writeFileSync(FILE, `${JSON.stringify(seeds, Object.keys(seeds).sort(), 2)}\n`);
}
