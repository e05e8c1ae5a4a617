/**
 * The oracle for one writer, which makes one write at a time, to its own keys. So the expected content is
 * exactly known: the state after the last acknowledged write, or also the whole write without an answer. The
 * first check decides which.
 */
import { CrashFault } from "./fault.ts";
import type { Figures } from "./figures.ts";

/** `undefined` removes the key. */
export type Change = ReadonlyMap<string, string | undefined>;

export interface Acknowledged {
  readonly hash: string;
  readonly order: number;
  readonly change: Change;
}

export class Writer {
  readonly prefix: string;
  readonly acknowledged: Acknowledged[] = [];
  readonly #figures: Figures;
  #state = new Map<string, string>();
  #pending: Change | undefined;
  #adopted = 0;
  #begun = 0;

  constructor({ prefix, figures }: { prefix: string; figures: Figures }) {
    this.prefix = prefix;
    this.#figures = figures;
  }

  /** Writes that exist: acknowledged, or found without an answer. */
  get writtenCount(): number {
    return this.acknowledged.length + this.#adopted;
  }

  get begunCount(): number {
    return this.#begun;
  }

  get hasPending(): boolean {
    return this.#pending !== undefined;
  }

  begin(change: Change): void {
    if (this.#pending !== undefined) throw new Error(`${this.prefix} already has a pending write`);
    this.#begun += 1;
    this.#pending = change;
  }

  acknowledge(hash: Uint8Array): void {
    const change = this.#pending!;
    this.#state = applied(this.#state, change);
    this.#pending = undefined;
    this.acknowledged.push({
      hash: Buffer.from(hash).toString("hex"),
      order: ++this.#figures.acknowledged,
      change,
    });
  }

  /** The node reported that it did not write. */
  refused(): void {
    this.#pending = undefined;
  }

  /** `found` contains the whole store. Throws if the writer's keys do not have the expected values. */
  settle(found: ReadonlyMap<string, string>, where: string): void {
    const own = new Map([...found].filter(([key]) => key.startsWith(this.prefix)));
    if (!isSame(own, this.#state)) {
      const next = this.#pending && applied(this.#state, this.#pending);
      if (next === undefined || !isSame(own, next)) {
        throw new CrashFault(`${where}: unexpected values under ${this.prefix}`, this.#differences(own));
      }
      this.#state = next;
      this.#adopted += 1;
    }
    this.#pending = undefined;
  }

  /** Returns a line for each acknowledged write that the log lacks. */
  missingFrom(hashes: ReadonlySet<string>): string[] {
    return this.acknowledged
      .filter(({ hash }) => !hashes.has(hash))
      .map(({ hash, order, change }) => `${order}. ${this.prefix} ${hash.slice(0, 12)}: ${toText(change)}`);
  }

  #differences(found: ReadonlyMap<string, string>): string[] {
    const keys = new Set([...found.keys(), ...this.#state.keys()]);
    const lines = [...keys].flatMap((key) => {
      const is = found.get(key);
      const was = this.#state.get(key);
      return is === was ? [] : [`${key}: acknowledged ${shortened(was)}, found ${shortened(is)}`];
    });
    const last = this.acknowledged.at(-1);
    return [
      last === undefined
        ? "nothing was acknowledged"
        : `last acknowledged: ${last.order}. ${toText(last.change)}`,
      `pending: ${this.#pending === undefined ? "nothing" : toText(this.#pending)}`,
      ...lines,
    ];
  }
}

function applied(state: ReadonlyMap<string, string>, change: Change): Map<string, string> {
  const next = new Map(state);
  for (const [key, value] of change) {
    if (value === undefined) next.delete(key);
    else next.set(key, value);
  }
  return next;
}

function isSame(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  return a.size === b.size && [...a].every(([key, value]) => b.get(key) === value);
}

const VALUE_CHARS_MAX = 24;

function shortened(value: string | undefined): string {
  if (value === undefined) return "nothing";
  if (value.length <= VALUE_CHARS_MAX) return `"${value}"`;
  return `"${value.slice(0, VALUE_CHARS_MAX)}…" (${value.length} characters)`;
}

function toText(change: Change): string {
  return [...change].map(([key, value]) => `${key} = ${shortened(value)}`).join(", ");
}
