/** What the command and its worker tell each other. They use files, which outlast a worker that is killed. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface Job {
  readonly sources: Readonly<Record<string, string>>;
  readonly testFiles: readonly string[];
  /** Without trials, the worker measures what each test covers. */
  readonly trials?: readonly Trial[];
}

export interface Trial {
  readonly mutant: string;
  /** Whether the mutant must be active while the modules load. Such a trial needs a worker of its own. */
  readonly isStatic: boolean;
  readonly tests: readonly Measured[];
}

/** A test without mutants. */
export interface Measured {
  readonly index: number;
  readonly processorMs: number;
  readonly idleMs: number;
}

/** How often the code of each mutant has run. */
export type Hits = Readonly<Record<string, number>>;

export type Note =
  | { readonly kind: "loaded"; readonly hits: Hits }
  | { readonly kind: "measured"; readonly test: Measured; readonly hits: Hits }
  | { readonly kind: "failed"; readonly message: string }
  /** A mutant is `started` until its verdict is known, and `waiting` if it must be tried in a new worker. */
  | { readonly kind: "started" | "waiting" | "killed" | "survived"; readonly mutant: string };

export const FOLDER_VARIABLE = "LATTICE_MUTATION_FOLDER";

export function writeJob(job: Job): void {
  writeFileSync(pathOf("job"), JSON.stringify(job));
  writeFileSync(pathOf("notes"), "");
}

export function readJob(): Job {
  return JSON.parse(readFileSync(pathOf("job"), "utf8")) as Job;
}

export function writeNote(note: Note): void {
  appendFileSync(pathOf("notes"), `${JSON.stringify(note)}\n`);
}

export function readNotes(): Note[] {
  const lines = readFileSync(pathOf("notes"), "utf8").split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Note);
}

function pathOf(name: string): string {
  return join(process.env[FOLDER_VARIABLE]!, `${name}.json`);
}
