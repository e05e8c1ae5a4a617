/** The tables of registers. See registers.ts for their contents. */
import type { StateReader, StateTable, StateTableReader, StateTx } from "@lattice/store";
import type { LoserReader, Losers } from "./losers.ts";

export interface RegisterReader extends LoserReader {
  readonly rows: StateTableReader;
  readonly removed: StateTableReader;
  readonly graves: StateTableReader;
  readonly conflicts: StateTableReader;
  readonly revived: StateTableReader;
  readonly files: StateTableReader;
}

export interface Registers extends Losers {
  readonly rows: StateTable;
  readonly removed: StateTable;
  readonly graves: StateTable;
  readonly conflicts: StateTable;
  readonly revived: StateTable;
  readonly files: StateTable;
}

export function registerTables(name: string): readonly string[] {
  return [name, `${name}-losers`, `${name}-removed`, `${name}-graves`];
}

export function readRegisters(read: StateReader, name: string): RegisterReader {
  return new Tables(read, name);
}

export function openRegisters(tx: StateTx, name: string): Registers {
  return new Tables(tx, name);
}

let lastGraves = { of: "", name: "" };

/** Remembers the last result, because every write looks up this table, and V8 would hash a new string each time. */
function gravesOf(name: string): string {
  if (lastGraves.of !== name) lastGraves = { of: name, name: `${name}-graves` };
  return lastGraves.name;
}

/** Opens tables when they are used, because most reads and writes need only the first. */
class Tables<Table> {
  readonly rows: Table;
  readonly #state: { table(name: string): Table };
  readonly #name: string;

  constructor(state: { table(name: string): Table }, name: string) {
    this.rows = state.table(name);
    this.#state = state;
    this.#name = name;
  }

  get losers(): Table {
    return this.#state.table(`${this.#name}-losers`);
  }

  get removed(): Table {
    return this.#state.table(`${this.#name}-removed`);
  }

  get conflicts(): Table {
    return this.#state.table(`${this.#name}-conflicts`);
  }

  get rivals(): Table {
    return this.#state.table(`${this.#name}-rivals`);
  }

  get revived(): Table {
    return this.#state.table(`${this.#name}-revived`);
  }

  get files(): Table {
    return this.#state.table(`${this.#name}-files`);
  }

  get graves(): Table {
    return this.#state.table(gravesOf(this.#name));
  }
}
