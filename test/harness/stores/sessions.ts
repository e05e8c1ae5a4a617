/**
 * Sync sessions between stores in memory.
 *
 *   await talk(a, b, team.clock);                    // until both have everything
 *   const { wire, end } = connect(a, b, team.clock); // stays live
 *   await atRest(wire);
 */
import type { Store } from "../../../packages/kernel/src/index.ts";
import type { Clock } from "../../../packages/model/src/index.ts";
import {
  addresses,
  digests,
  PresenceExtension,
  SyncSession,
  type SessionEnd,
  type SessionExtension,
  type SessionOptions,
  type SessionPort,
} from "../../../packages/sync/src/index.ts";
import { setOf } from "./picture.ts";
import { atRest, Wire, type End } from "./wire.ts";

export interface Side {
  readonly session: SyncSession;
  readonly ended: Promise<SessionEnd>;
}

export interface Talk {
  readonly wire: Wire;
  readonly sides: readonly [Side, Side];
  readonly end: () => Promise<readonly [SessionEnd, SessionEnd]>;
}

/**
 * Runs sessions between all pairs until all stores are equal. Gives up after as many rounds as there are
 * stores.
 */
export async function talkAll(stores: readonly Store[], clock: Clock): Promise<void> {
  for (let round = 0; round < stores.length; round++) {
    for (let left = 0; left < stores.length; left++) {
      for (let right = left + 1; right < stores.length; right++)
        await talk(stores[left]!, stores[right]!, clock);
    }
    if (stores.every((store) => setOf(store) === setOf(stores[0]!))) return;
  }
}

/** Runs a session until neither store has anything left to send. */
export async function talk(a: Store, b: Store, clock: Clock, passes?: Wire["passes"]): Promise<Wire> {
  const { wire, end } = connect(a, b, clock);
  if (passes !== undefined) wire.passes = passes;
  await atRest(wire);
  await end();
  return wire;
}

/** Connects two stores. `options` apply to both sides, or one set to each. */
export function connect(
  a: Store,
  b: Store,
  clock: Clock,
  options: Partial<SessionOptions> | readonly [Partial<SessionOptions>, Partial<SessionOptions>] = {},
): Talk {
  const wire = new Wire(a.replica.self, b.replica.self);
  const [ofA, ofB] = "length" in options ? options : [options, options];
  const sides = [
    start(a, wire.ends[0], { clock, ...ofA }),
    start(b, wire.ends[1], { clock, ...ofB }),
  ] as const;
  return {
    wire,
    sides,
    end: async () => {
      for (const { session } of sides) session.close();
      return Promise.all([sides[0].ended, sides[1].ended]);
    },
  };
}

export function start(store: Store, channel: End, options: Partial<SessionOptions> & { clock: Clock }): Side {
  const session = new SyncSession({ store, channel, extend: usual, ...options });
  const ended = session.run(channel.frames[Symbol.asyncIterator]());
  return { session, ended };
}

/** The extensions that need nothing but a store. */
export function usual(session: SessionPort): SessionExtension[] {
  return [
    addresses(session, { list: () => [], learn: () => {} }),
    digests(session),
    new PresenceExtension(session),
  ];
}
