/**
 * Simulates the keys of an encrypted store while people come and go, on the kernel's real stores and with real ciphers
 * (docs/simulation.md).
 *
 * Rules
 *  1. No honest device writes with a key whose wraps are wrong.
 *  2. Attackers cannot open a write of a device whose site has removed them all.
 *  3. A newcomer holds every key that was passed on while its invite or its recovery key had a role.
 *  4. Devices stop writing keys, and hold the same ones in the end.
 *  5. They have the same state, and can read each write of a present device.
 *  6. A plain, copied or changed payload has no effect, nor has one under an invented key.
 *  7. No key, name or value is in any log.
 *  8. Only the latest valid token sets the quota. A full one stops writes to the vault and floods, but no honest write to the root.
 */
import type { LifeOutcome } from "../life/simulate-life.ts";
import { finale } from "../people/finale.ts";
import type { Deed } from "../people/people-plan.ts";
import { perform, withTeam } from "../people/simulate-people.ts";
import { Prng } from "../prng.ts";
import { Circle } from "./circle.ts";
import {
  deliver,
  followChange,
  fillQuota,
  passOn,
  put,
  raiseQuota,
  restart,
  settle,
  type KeyTurn,
} from "./deeds.ts";
import { badToken, exactKey, flood, forgedWrite, privateKey, twoKeys, wrongKey } from "./key-attacks.ts";
import { endKeysPlan } from "./keys-finale.ts";
import { isAboutKeys, type KeyDeedKind, type KeysPlan } from "./keys-plan.ts";

const DEEDS: Readonly<Record<KeyDeedKind, (turn: KeyTurn) => unknown>> = {
  put,
  deliver,
  passOn,
  settle,
  restart,
  fillQuota,
  raiseQuota,
  exactKey,
  wrongKey,
  privateKey,
  twoKeys,
  forgedWrite,
  badToken,
  flood,
};

export function simulateKeys(
  plan: KeysPlan,
  options: { keepsTimeline?: boolean } = {},
): Promise<LifeOutcome> {
  return withTeam(plan, options, async ({ cast, random }) => {
    const circle = new Circle({ cast, random: random.fork("keys") });
    const changeMembers = async (change: () => Promise<void>): Promise<void> => {
      const [keyCount, writeCount] = [cast.keys.length, cast.chronicle.size];
      await change();
      await followChange(circle, {
        keys: cast.keys.slice(keyCount),
        writes: cast.chronicle.all().slice(writeCount),
      });
    };
    for (const deed of plan.actions) {
      if (isAboutKeys(deed))
        await cast.finish(Promise.resolve(DEEDS[deed.kind]({ circle, random: new Prng(BigInt(deed.pick)) })));
      else await cast.finish(changeMembers(() => perform(cast, deed as Deed)));
      cast.pause(deed.pauseMs);
    }
    await cast.finish(changeMembers(() => finale({ cast, random })));
    await cast.finish(endKeysPlan({ circle, random }));
  });
}
