import { callWindows, type Handle } from "./win32.ts";

const CREATE = `int RegCreateKeyExW(intptr_t parent, const char16_t *name, uint32_t reserved, void *kind, uint32_t options,
  uint32_t rights, void *attributes, void *key, void *outcome)`;
const QUERY = `int RegQueryInfoKeyW(intptr_t key, void *, void *, void *, void *, void *, void *, void *, void *, void *, void *,
  void *writeTime)`;
const UNWANTED = Array.from({ length: 10 }, () => null);
const CURRENT_USER = -0x7fffffff;
const VOLATILE = 1;
const QUERY_VALUE = 1;

/**
 * Windows has no such id. But a volatile key of the registry is only in memory, so this creates an empty one, and returns
 * the time of its creation in steps of 100 ns. It also changes after the user has logged off.
 */
export function bootId(): string | undefined {
  const keys = new BigInt64Array(1);
  const times = new BigUint64Array(1);
  const name = "Software\\Lattice boot";
  const options = [0, null, VOLATILE, QUERY_VALUE, null];
  if (callWindows("advapi32.dll", CREATE, CURRENT_USER, name, ...options, keys, null) !== 0) return undefined;
  const key: Handle = keys[0]!;
  const isKnown = callWindows("advapi32.dll", QUERY, key, ...UNWANTED, times) === 0;
  callWindows("advapi32.dll", "int RegCloseKey(intptr_t key)", key);
  return isKnown ? String(times[0]) : undefined;
}
