/** Loads the history of a store page by page, and adds new intentions. */
import { useCallback, useEffect, useRef, useState } from "react";
import type { daemon } from "@lattice/proto";
import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import { isCancelled } from "../connection/call-problem.ts";
import { lattice } from "../connection/lattice.ts";
import { useStoreStatus } from "../data/queries.ts";

const PAGE_COUNT = 1_000;
const NOTHING = new Uint8Array(0);

export interface History {
  /** In the order of their arrival on this node, oldest first. Without payloads. */
  readonly intentions: readonly daemon.IntentionInfo[];
  /** Number of intentions in the store. */
  readonly total: number | undefined;
  readonly hasOlder: boolean;
  readonly isReading: boolean;
  readonly error: unknown;
  /** Loads one page, or enough pages for `count` intentions in total. */
  readonly readOlder: (count?: number) => void;
}

export function useHistory(id: string): History {
  const [intentions, setIntentions] = useState<readonly daemon.IntentionInfo[]>([]);
  const [hasOlder, setHasOlder] = useState(true);
  const [isReading, setIsReading] = useState(true);
  const [error, setError] = useState<unknown>();
  const { data: status } = useStoreStatus(id);
  const reader = useRef<HistoryReader>(undefined);
  const readAll = useCallback(async (read: (reader: HistoryReader) => Promise<void>) => {
    const { current } = reader;
    if (current === undefined || current.isReading) return;
    setIsReading(true);
    setError(undefined);
    try {
      await read(current);
    } catch (failure) {
      if (!isCancelled(failure)) setError(failure);
    } finally {
      if (reader.current === current) setIsReading(false);
    }
  }, []);
  useEffect(() => {
    const own = new HistoryReader(id, () => {
      setIntentions(own.intentions);
      setHasOlder(own.hasOlder);
    });
    reader.current = own;
    void readAll((current) => current.readOlder(1));
    return () => own.close();
  }, [id, readAll]);
  const total = status === undefined ? undefined : Number(status.intentionCount);
  const poisonCount = status?.poisonCount ?? 0;
  useEffect(() => {
    if (total !== undefined) void readAll((current) => current.readNewer({ total, poisonCount }));
  }, [total, poisonCount, readAll, isReading]);
  const readOlder = useCallback(
    (count = 0) =>
      void readAll((current) => current.readOlder(Math.max(count, current.intentions.length + 1))),
    [readAll],
  );
  return { intentions, total, hasOlder, isReading, error, readOlder };
}

class HistoryReader {
  readonly #id: string;
  readonly #onChange: () => void;
  readonly #calling = new AbortController();
  #older: Uint8Array = NOTHING;
  #limit = PAGE_COUNT;
  #total: number | undefined;
  #poisonCount: number | undefined;
  intentions: readonly daemon.IntentionInfo[] = [];
  hasOlder = true;
  isReading = false;

  constructor(id: string, onChange: () => void) {
    this.#id = id;
    this.#onChange = onChange;
  }

  close(): void {
    this.#calling.abort();
  }

  /** Loads pages until there are `count` intentions or no more exist. */
  async readOlder(count: number): Promise<void> {
    await this.#alone(async () => {
      while (this.hasOlder && this.intentions.length < count) {
        const { intentions, next } = await this.#page(this.#older);
        this.#older = next;
        this.hasOlder = next.length > 0;
        this.intentions = [...intentions.toReversed(), ...this.intentions];
        this.#onChange();
      }
    });
  }

  /** Loads the new intentions if the total has changed. Loads the known ones again if a revocation may have cut them. */
  async readNewer({ total, poisonCount }: { total: number; poisonCount: number }): Promise<void> {
    const [oldest] = this.intentions;
    if (oldest === undefined) return;
    const hasGrown = total !== (this.#total ?? this.intentions.length);
    const hasOtherEffects = (this.#poisonCount ?? poisonCount) !== poisonCount;
    this.#total = total;
    this.#poisonCount = poisonCount;
    if (!hasGrown && !hasOtherEffects) return;
    await this.#alone(async () => {
      const known = new Set(this.intentions.map(placeOf));
      const latest = await this.#readBackTo(known);
      const isStale =
        hasOtherEffects || latest.some((each) => each.kind === "system" && !known.has(placeOf(each)));
      const fresh = isStale ? await this.#readBackTo(new Set([placeOf(oldest)])) : latest;
      const replaced = new Set(fresh.map(placeOf));
      this.intentions = [...this.intentions.filter((each) => !replaced.has(placeOf(each))), ...fresh];
      this.#onChange();
    });
  }

  /** Reads from the latest intention until a page has one of these places, and leaves out what is older than them. */
  async #readBackTo(places: ReadonlySet<string>): Promise<readonly daemon.IntentionInfo[]> {
    const read: daemon.IntentionInfo[] = [];
    let cursor: Uint8Array = NOTHING;
    do {
      const { intentions, next } = await this.#page(cursor);
      const last = intentions.findLastIndex((each) => places.has(placeOf(each)));
      read.push(...(last < 0 ? intentions : intentions.slice(0, last + 1)));
      cursor = last < 0 ? next : NOTHING;
    } while (cursor.length > 0);
    return read.reverse();
  }

  async #alone(read: () => Promise<void>): Promise<void> {
    this.isReading = true;
    try {
      await read();
    } finally {
      this.isReading = false;
    }
  }

  /** Reduces the page size if the intentions are too large for one reply. */
  async #page(cursor: Uint8Array): Promise<daemon.IntentionPage> {
    for (;;) {
      try {
        const request = { store: this.#id, limit: this.#limit, cursor };
        const page = await lattice.store.history(request, { signal: this.#calling.signal });
        return { ...page, intentions: page.intentions.map(withoutPayload) };
      } catch (error) {
        const isTooLarge = error instanceof LatticeError && error.code === "too-large";
        if (!isTooLarge || this.#limit === 1) throw error;
        this.#limit = Math.ceil(this.#limit / 4);
      }
    }
  }
}

/** Unlike the id, the place in its log stays the same if an intention is redated. */
function placeOf({ storeId, witnessSeq }: daemon.IntentionInfo): string {
  return `${toHex(storeId)} ${witnessSeq}`;
}

function withoutPayload(intention: daemon.IntentionInfo): daemon.IntentionInfo {
  return { ...intention, payload: NOTHING };
}
