/** Intentions made by liars that no honest log may ever contain. */
import { bytesKey, type IntentionId } from "@lattice/model";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import type { Arena } from "./arena.ts";

/** How far a clock may be wrong: a node with a wrong clock may accept intentions early. */
const CLOCK_ERROR_MS = 20 * MINUTE_MS;

interface Forbidden {
  readonly id: IntentionId;
  /** The time from which the intention is allowed. */
  readonly untilMs: number;
}

const byWorld = new WeakMap<Arena, Map<string, Forbidden>>();

export function forbid(world: Arena, id: IntentionId, untilMs = Infinity): void {
  const known = byWorld.get(world) ?? new Map<string, Forbidden>();
  byWorld.set(world, known.set(bytesKey(id), { id, untilMs }));
}

export function isForbidden(world: Arena, id: IntentionId): boolean {
  return world.wallMs + CLOCK_ERROR_MS < (byWorld.get(world)?.get(bytesKey(id))?.untilMs ?? -Infinity);
}

export function forbiddenIds(world: Arena): IntentionId[] {
  return [...(byWorld.get(world)?.values() ?? [])].map(({ id }) => id).filter((id) => isForbidden(world, id));
}
