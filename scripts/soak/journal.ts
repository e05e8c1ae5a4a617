/** What soak has run in this checkout, as one line of JSON for each job. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import type { Job, JobResult } from "./job.ts";

export interface Entry extends Job, JobResult {
  readonly commit: string;
  readonly seconds: number;
  /** The start of each error, because a repeat may pass. */
  readonly errors?: readonly string[];
}

export class Journal {
  readonly #file: string;
  readonly #entries: Entry[];

  constructor(file: string) {
    this.#file = file;
    const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [""];
    this.#entries = lines.flatMap(decodeLine);
    if (lines.at(-1) !== "") appendFileSync(file, "\n");
  }

  add(entry: Entry): void {
    this.#entries.push(entry);
    appendFileSync(this.#file, `${JSON.stringify(entry)}\n`);
  }

  /** A job for each case that has failed, and has not passed since with the same seed. */
  failures(): Job[] {
    const open = new Map<string, Job>();
    for (const { kind, name, seed, cases, result, failed } of this.#entries) {
      const keyOf = (each: string): string => `${name} ${seed} ${each}`;
      if (result !== "stopped") for (const each of cases) open.delete(keyOf(each));
      for (const each of failed) open.set(keyOf(each), { kind, name, seed, cases: [each] });
    }
    return [...open.values()];
  }

  /** Lower for a file or trial that has waited longer, and -1 if it has never run. One that was stopped keeps its place, once. */
  lastTurnOf(name: string): number {
    const turns = this.#entries.flatMap(({ cases }, at) => (cases.includes(name) ? at : []));
    return turns.at(this.#entries[turns.at(-1)!]?.result === "stopped" ? -2 : -1) ?? -1;
  }

  secondsOf(world: string): number {
    return this.#searchesOf(world).reduce((sum, { seconds }) => sum + seconds, 0);
  }

  /** The events, and pairs of events, that no search of the world has met. */
  gapsOf(world: string): readonly string[] {
    const lists = this.#searchesOf(world).flatMap(({ gaps }) => (gaps === undefined ? [] : [gaps]));
    return lists.at(-1)?.filter((gap) => lists.every((list) => list.includes(gap))) ?? [];
  }

  #searchesOf(world: string): Entry[] {
    return this.#entries.filter(({ kind, name }) => kind === "world" && name === world);
  }
}

function decodeLine(line: string): Entry[] {
  try {
    return [JSON.parse(line) as Entry];
  } catch {
    // A crash can leave half a line. Its job then runs again.
    return [];
  }
}
