/** Runs the reducer for one write: all of its changes count, or none. Core. */
import { bytesKey, copyBytes, isStackOverflow, LatticeError } from "@lattice/model";
import { Refusal, type StateTable } from "../../state.ts";
import type { EngineOptions } from "../engine-options.ts";
import { assertDone, decodeOp, writeOf } from "../engine.ts";
import { jsonState, type JsonState } from "../json-state.ts";
import { rulesOf } from "../versions.ts";
import type { Entry, Image } from "./journal.ts";

export interface Outcome {
  /** What takes the write back. Empty if it is refused. */
  readonly images: readonly Image[];
  /** Undefined if the write counts. */
  readonly reason?: string;
}

export type Reduce = (entry: Entry) => Outcome;

/** The result throws only if the storage fails, if the stack is full, or if `onFault` throws. */
export function reducerOn(
  table: StateTable,
  options: EngineOptions,
  onFault?: (error: unknown) => void,
): Reduce {
  const images = new Map<string, Image>();
  const remember = (key: Uint8Array): void => {
    const name = bytesKey(key);
    if (images.has(name)) return;
    const value = table.get(key);
    images.set(name, [key, value && copyBytes(value)]);
  };
  const plain = jsonState({
    get: (key) => table.get(key),
    range: (range) => table.range(range),
    put(key, value) {
      remember(key);
      table.put(key, value);
    },
    delete(key) {
      remember(key);
      return table.delete(key);
    },
  });
  // A failure of the disk hits only this node. It must end the transaction, even if the reducer catches it.
  let damage: LatticeError | undefined;
  const guarded =
    <Args extends unknown[], Result>(method: (...args: Args) => Result) =>
    (...args: Args): Result => {
      try {
        return method(...args);
      } catch (error) {
        if (isDamage(error)) damage ??= error;
        throw error;
      }
    };
  const state: JsonState = {
    get: guarded((key) => plain.get(key)),
    entries: guarded((prefix) => plain.entries(prefix)),
    set: guarded((key, value) => plain.set(key, value)),
    delete: guarded((key) => plain.delete(key)),
  };
  return (entry) => {
    images.clear();
    try {
      const rules = rulesOf(options, entry.schema);
      assertDone(rules.apply(state, decodeOp(rules, entry.payload), writeOf(rules, entry)));
      if (damage !== undefined) throw damage;
      return { images: [...images.values()] };
    } catch (error) {
      if (damage !== undefined) throw damage;
      if (isStackOverflow(error)) throw error;
      for (const image of images.values()) restore(table, image);
      if (error instanceof Refusal) return { images: [], reason: error.message };
      onFault?.(error);
      // The words of other errors depend on the JavaScript engine.
      return { images: [], reason: "apply has failed" };
    }
  };
}

export function restore(table: StateTable, [key, value]: Image): void {
  if (value === undefined) table.delete(key);
  else table.put(key, value);
}

function isDamage(error: unknown): error is LatticeError {
  return error instanceof LatticeError && error.code !== "invalid-argument" && error.code !== "too-large";
}
