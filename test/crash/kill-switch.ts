/**
 * Kills nodes at a random moment, counted in answers, file changes or time.
 */
import { mkdirSync, readdirSync, statSync, watch, type FSWatcher } from "node:fs";
import { join } from "node:path";

interface Victim {
  readonly name: string;
  readonly directory: string;
  kill(): Promise<void>;
}

export interface Account {
  note(line: string): void;
}

interface Dice {
  below(bound: number): number;
  upTo(most: number): number;
  oneOf<T>(list: readonly T[]): T;
}

export type Moment =
  | { readonly kind: "answers"; readonly count: number }
  /** Changes of the node `of`. Default: the victim. */
  | { readonly kind: "changes"; readonly count: number; readonly of?: Victim }
  /** The victim creates, replaces or removes a file. */
  | { readonly kind: "rename"; readonly file: string; readonly count: number }
  | { readonly kind: "time"; readonly ms: number };

export interface KillSwitchOptions {
  readonly victims: readonly Victim[];
  readonly moment: Moment;
  /** For the log. */
  readonly what: string;
}

export class KillSwitch {
  readonly #world: Account;
  readonly #options: KillSwitchOptions;
  readonly #watchers: FSWatcher[] = [];
  #timer: NodeJS.Timeout | undefined;
  #count = 0;
  #answers = 0;
  #killing: Promise<unknown> | undefined;
  readonly #fired = Promise.withResolvers<void>();

  constructor(world: Account, options: KillSwitchOptions) {
    this.#world = world;
    this.#options = options;
  }

  get isFired(): boolean {
    return this.#killing !== undefined;
  }

  /** Resolves when the signals have been sent. */
  get fired(): Promise<void> {
    return this.#fired.promise;
  }

  arm(): this {
    const { moment, victims } = this.#options;
    if (moment.kind === "time") this.#timer = setTimeout(() => this.fire(), moment.ms);
    if (moment.kind === "changes") {
      this.#watch((moment.of ?? victims[0]!).directory, () => this.#happened(moment.count));
    }
    if (moment.kind === "rename") {
      this.#watch(victims[0]!.directory, (type, name) => {
        if (type === "rename" && name === moment.file) this.#happened(moment.count);
      });
    }
    return this;
  }

  answered(): void {
    this.#answers += 1;
    if (this.#options.moment.kind === "answers") this.#happened(this.#options.moment.count);
  }

  fire(): void {
    if (this.isFired) return;
    this.#disarm();
    const { victims, moment, what } = this.#options;
    // Signals first: the rest can wait.
    this.#killing = Promise.all(victims.map((victim) => victim.kill()));
    // `done` handles errors.
    this.#killing.catch(() => undefined);
    this.#fired.resolve();
    const names = victims.map(({ name }) => name).join(" and ");
    this.#world.note(
      `${names} killed during ${what}, after ${this.#answers} answers; trigger: ${toText(moment)}`,
    );
  }

  /** Fires if it has not yet. Resolves when the victims have ended. */
  async done(): Promise<void> {
    this.fire();
    await this.#killing;
  }

  #happened(countWanted: number): void {
    this.#count += 1;
    if (this.#count >= countWanted) this.fire();
  }

  #disarm(): void {
    clearTimeout(this.#timer);
    for (const watcher of this.#watchers.splice(0)) watcher.close();
  }

  /** Includes directories that are created later. */
  #watch(directory: string, onChange: (type: string, name: string) => void): void {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const seen = new Set<string>();
    const watchOne = (path: string): void => {
      if (seen.has(path) || this.isFired) return;
      seen.add(path);
      const watcher = watch(path, (type, name) => {
        if (name === null) return;
        onChange(type, name);
        if (type === "rename" && isDirectory(join(path, name))) watchOne(join(path, name));
      });
      // The directory may have been removed.
      watcher.on("error", () => undefined);
      this.#watchers.push(watcher);
      for (const name of directoriesIn(path)) watchOne(join(path, name));
    };
    watchOne(directory);
  }
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function directoriesIn(path: string): string[] {
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);
}

function toText(moment: Moment): string {
  switch (moment.kind) {
    case "answers":
      return `answer ${moment.count}`;
    case "changes":
      return `file change ${moment.count}${moment.of === undefined ? "" : ` of ${moment.of.name}`}`;
    case "rename":
      return `rename ${moment.count} of ${moment.file}`;
    case "time":
      return `${moment.ms} ms`;
  }
}

/** Maximum for each kind of moment. Kinds without one are not used. */
export interface Moments {
  readonly answers?: number;
  readonly changes?: number;
  readonly ms?: number;
  /** The node whose changes count. */
  readonly of?: Victim;
}

export function drawMoment(world: Dice, { answers, changes, ms, of }: Moments): Moment {
  const drawn: Moment[] = [];
  if (answers !== undefined) drawn.push({ kind: "answers", count: world.upTo(answers) });
  if (changes !== undefined) drawn.push({ kind: "changes", count: world.upTo(changes), ...(of && { of }) });
  if (ms !== undefined) drawn.push({ kind: "time", ms: world.below(ms) });
  return world.oneOf(drawn);
}

/** A start takes about 300 ms and a dozen changes. */
export function drawStartMoment(world: Dice): Moment {
  return drawMoment(world, { changes: 16, ms: 400 });
}
