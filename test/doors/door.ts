/** What the story needs of an interface to a node. An *item* is a key, or the row with that id. */
import type { Daemon } from "../harness/daemons/index.ts";

export const TEAM = "flat";
export const TABLE = "notes";

export interface Scene {
  /** Ann's node. All doors lead to it. */
  readonly node: Daemon;
  readonly type: "kvstore" | "rows";
  readonly isEncrypted: boolean;
  /** The team's id, as its creation has returned it. No door knows another. */
  id: string;
}

export interface Reader {
  read(item: string): Promise<string>;
  list(): Promise<string[]>;
  readFile(item: string): Promise<Buffer>;
}

export interface Door extends Reader {
  /** Returns the team's id. */
  create(): Promise<string>;
  write(item: string, text: string): Promise<unknown>;
  writeFile(item: string, content: Buffer): Promise<unknown>;
  delete(item: string): Promise<unknown>;
  /** The number of writes that the history shows for an item. */
  countWrites(item: string): Promise<number>;
  /** Brings back an item that was deleted after this time. */
  restore(item: string, timeMs: number): Promise<unknown>;
  invite(): Promise<string>;
  /** Rejects unless all members get this node's writes in time. */
  waitForMembers(timeoutMs: number): Promise<unknown>;
  remove(member: string): Promise<unknown>;
  backUp(path: string): Promise<unknown>;
}
