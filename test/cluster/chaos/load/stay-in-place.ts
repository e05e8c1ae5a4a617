/**
 * A reader and a writer that stay at one member. Other clients get stuck at a leader that is cut off, and then leave it, so they
 * would neither outdate its answers nor see them.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { StoreClient } from "./store-client.ts";

export interface StayOptions {
  readonly reader: StoreClient;
  readonly writer: StoreClient;
  /** Makes values unique. */
  readonly name: string;
  readonly signal: AbortSignal;
}

const KEY = "chaos/in-place";
const READ_PAUSE_MS = 100;
const WRITE_PAUSE_MS = 400;

export async function stayInPlace({ reader, writer, name, signal }: StayOptions): Promise<void> {
  const repeat = async (pauseMs: number, work: (count: number) => Promise<unknown>): Promise<void> => {
    for (let count = 0; !signal.aborted; count++) {
      await work(count);
      await delay(pauseMs);
    }
  };
  await Promise.all([
    repeat(READ_PAUSE_MS, () => reader.get(KEY)),
    repeat(WRITE_PAUSE_MS, (count) => writer.put(KEY, `${name}-${count}`)),
  ]);
}
