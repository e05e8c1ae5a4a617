/**
 * Keeps the user's input while the tab is open, even across errors, navigation, lost connections and reloads.
 */
import { useCallback, useSyncExternalStore } from "react";
import { Listeners } from "../data/listeners.ts";

const PREFIX = "lattice.kept.";
const values = new Map<string, unknown>();
const listeners = new Listeners();

function read(key: string): unknown {
  if (values.has(key)) return values.get(key);
  const value = readStored(key);
  values.set(key, value);
  return value;
}

function readStored(key: string): unknown {
  try {
    const text = sessionStorage.getItem(PREFIX + key);
    return text === null ? undefined : (JSON.parse(text) as unknown);
  } catch {
    // The browser may block storage, and the value may be damaged. Then the default applies.
    return undefined;
  }
}

/** `undefined` deletes the value. */
function keep(key: string, value: unknown): void {
  values.set(key, value);
  try {
    if (value === undefined) sessionStorage.removeItem(PREFIX + key);
    else sessionStorage.setItem(PREFIX + key, JSON.stringify(value));
  } catch {
    // Without storage, the value lasts until the page is reloaded.
  }
  listeners.notify();
}

/** Changes a value from what it is now, which after a call may differ from what a component last saw. */
export function changeKept<T>(key: string, change: (value: T) => T | undefined): void {
  const value = read(key);
  if (value !== undefined && value !== null) keep(key, change(value as T));
}

/**
 * Like `useState`, but keeps the value under `key`. The third result resets it to `start`. The value must be
 * plain data.
 */
export function useKept<T>(key: string, start: T): [value: T, set: (value: T) => void, forget: () => void] {
  const kept = useSyncExternalStore(listeners.subscribe, () => read(key));
  const set = useCallback((value: T) => keep(key, value), [key]);
  const forget = useCallback(() => keep(key, undefined), [key]);
  return [kept === undefined ? start : (kept as T), set, forget];
}
