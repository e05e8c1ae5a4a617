/**
 * Keeps one page of keys up to date. Only that page is in memory, however large the store is.
 *
 * Invariants
 *  1. A new request cancels the old one. The old rows stay until the first reply, so typing does not flicker.
 *  2. A change never interrupts a search. The page is read again afterwards, so a busy store still gives results.
 */
import { useEffect, useRef, useState } from "react";
import { isAway } from "../connection/call-problem.ts";
import type { Found, KeySource, SearchRequest } from "./key-source.ts";
import { readPage } from "./read-page.ts";

/** Waits for the next keystroke. */
const TYPING_MS = 120;
const RETRY_MS = 2_000;
/** After reading, it rests this many times as long, so that a long search does not keep the node busy. */
const REST_FACTOR = 2;

export interface KeyPage<Row extends Found> {
  /** The request that the rows answer. */
  readonly request: SearchRequest;
  readonly found: readonly Row[];
  /** The cursor of the next page. Undefined on the last page, and until the page is full. */
  readonly next?: Uint8Array | undefined;
  readonly isSearching: boolean;
  readonly error?: unknown;
}

/** `request` must keep its identity between renders. The page is read again when `version` changes. */
export function useKeyPage<Row extends Found>(
  source: KeySource<Row>,
  request: SearchRequest,
  version: unknown,
): KeyPage<Row> & { readonly retry: () => void } {
  const [page, setPage] = useState<KeyPage<Row>>({ request, found: [], isSearching: true });
  const readAgain = useRef<() => void>(undefined);
  useEffect(() => {
    const following = followPage(source, request, setPage);
    readAgain.current = following.readAgain;
    return following.stop;
  }, [source, request]);
  useEffect(() => readAgain.current?.(), [version]);
  const retry = (): void => readAgain.current?.();
  if (page.request === request) return { ...page, retry };
  return { ...page, isSearching: true, error: undefined, retry };
}

function followPage<Row extends Found>(
  source: KeySource<Row>,
  request: SearchRequest,
  show: (page: KeyPage<Row>) => void,
): { readonly readAgain: () => void; readonly stop: () => void } {
  const stopping = new AbortController();
  const { signal } = stopping;
  let whole: KeyPage<Row> | undefined;
  let isStale = true;
  let isBusy = true;
  let timer = setTimeout(proceed, request.text === "" ? 0 : TYPING_MS);

  function proceed(): void {
    isBusy = isStale;
    isStale = false;
    if (isBusy) void read();
  }

  async function read(): Promise<void> {
    const start = performance.now();
    let restMs = RETRY_MS;
    try {
      const { found, next } = await readPage(source, request, {
        signal,
        onRows: (rows) => whole === undefined && show({ request, found: rows, isSearching: true }),
      });
      whole = { request, found, next: next.length === 0 ? undefined : next, isSearching: false };
      show(whole);
      restMs = (performance.now() - start) * REST_FACTOR;
    } catch (error) {
      if (signal.aborted) return;
      show({ request, found: [], isSearching: false, ...whole, error });
      if (isAway(error)) isStale = true;
    }
    timer = setTimeout(proceed, restMs);
  }

  return {
    readAgain: () => {
      isStale = true;
      if (!isBusy) proceed();
    },
    stop: () => {
      clearTimeout(timer);
      stopping.abort();
    },
  };
}
