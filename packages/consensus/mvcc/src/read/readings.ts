/** Shares a `Reading` until the next write, so that a popular key's block is copied from the storage only once. */
import type { TableReader } from "@lattice/storage";
import type { KeyCounts } from "./key-counts.ts";
import { Reading } from "./reading.ts";
import { HISTORY_TABLE, STATE_TABLE, type Tables } from "../tables.ts";

interface Shared {
  readonly reading: Reading;
  /** Another object after the storage was replaced. */
  readonly state: TableReader;
  readonly stateVersion: number;
  readonly historyVersion: number;
}

export class Readings {
  readonly #tables: Tables;
  readonly #counts: KeyCounts;
  #shared: Shared | undefined;

  constructor(tables: Tables, counts: KeyCounts) {
    this.#counts = counts;
    this.#tables = tables;
  }

  current(): Reading {
    const state = this.#tables(STATE_TABLE);
    const stateVersion = state.version;
    const historyVersion = this.#tables(HISTORY_TABLE).version;
    if (stateVersion === undefined || historyVersion === undefined) return Reading.of(this.#tables);
    const last = this.#shared;
    if (last?.state === state && last.stateVersion === stateVersion && last.historyVersion === historyVersion)
      return last.reading;
    const reading = Reading.of(this.#tables, this.#counts);
    this.#shared = { reading, state, stateVersion, historyVersion };
    return reading;
  }
}
