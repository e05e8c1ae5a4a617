/** The interface of each library in the comparison. */
import type { Entry } from "./entries.ts";

export interface Contestant {
  /** The guarantee of a finished write. */
  readonly durability: string;
  openHost(directory: string): Promise<Host>;
  openGuest(directory: string): Promise<Guest>;
  /** Reads the files of a closed guest, without a network. */
  readBack(directory: string, offer: Offer): AsyncIterable<Entry>;
}

export interface Host {
  /** Writes the entries in one operation. */
  write(entries: readonly Entry[]): Promise<unknown>;
  /** Waits for the files, if the library saves in the background. */
  flush?(): Promise<unknown>;
  /** Serves the data on the loopback until the process ends. */
  serve(): Promise<Omit<Offer, "count">>;
}

export interface Guest {
  /** Connects, and resolves when all entries are saved. */
  fetch(offer: Offer): Promise<void>;
  close(): Promise<unknown>;
}

export interface Offer {
  readonly address: string;
  /** Identifies the store, log, document or database. */
  readonly id: string;
  readonly count: number;
}
