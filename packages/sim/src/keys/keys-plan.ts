/** The plan of a team with an encrypted store. Between its deeds about keys, people come and go as in people-plan.ts. */
import {
  OLD_TEAM_COUNT,
  TEAM_COUNT,
  type Deed,
  type DeedKind,
  type PeoplePlan,
} from "../people/people-plan.ts";
import { Prng } from "../prng.ts";

/** How often each kind is drawn. */
const OF_KEYS = {
  put: 12,
  deliver: 6,
  passOn: 4,
  settle: 1,
  restart: 1,
  fillQuota: 1,
  raiseQuota: 1,
  exactKey: 2,
  wrongKey: 3,
  privateKey: 2,
  twoKeys: 1,
  forgedWrite: 2,
  badToken: 1,
  flood: 1,
} as const;

const OF_PEOPLE: Partial<Record<DeedKind, number>> = {
  sync: 5,
  trickle: 3,
  invite: 3,
  enrol: 3,
  addPerson: 1,
  addDevice: 1,
  closeInvites: 1,
  lower: 1,
  removeDevice: 3,
  removePerson: 3,
  readmit: 1,
  recover: 1,
  steal: 1,
  defect: 1,
  addKey: 1,
  addPuppet: 1,
  strike: 1,
  stepDown: 1,
};

export type KeyDeedKind = keyof typeof OF_KEYS;
type Kind = KeyDeedKind | DeedKind;

/** Each plan contains one of these. */
const SCENES: readonly (readonly Kind[])[] = [
  // Two removals at the same time.
  ["put", "sync", "defect", "steal", "removePerson", "removeDevice", "put", "put", "sync", "put"],
  // A join during a removal.
  ["put", "invite", "sync", "defect", "removePerson", "enrol", "put", "sync", "put"],
  // Somebody joins, gets a key and is removed, and the members are as before.
  ["put", "addPerson", "put", "defect", "removePerson", "put"],
  // A removed member supplies the next key.
  ["defect", "sync", "removePerson", "sync", "exactKey", "put"],
  // An inviter leaves, and keeps its token.
  ["defect", "addPuppet", "stepDown", "stepDown", "sync", "put"],
  // A write arrives before its key.
  ["put", "put", "privateKey", "deliver", "deliver", "sync", "passOn"],
  // Only the keeper is online for a newcomer.
  ["put", "sync", "invite", "sync", "put", "enrol", "recover"],
  // Devices that are apart see the same wrong key, and each replaces it.
  ["defect", "sync", "wrongKey", "sync", "settle", "sync", "settle"],
  // A thief is removed while the quota is full.
  ["put", "raiseQuota", "fillQuota", "steal", "flood", "badToken", "put", "removeDevice"],
];

export interface KeysPlan extends Omit<PeoplePlan, "actions"> {
  readonly actions: readonly Deed<Kind>[];
}

export function isAboutKeys(deed: Deed<Kind>): deed is Deed<KeyDeedKind> {
  return deed.kind in OF_KEYS;
}

export function makeKeysPlan(seed: string): KeysPlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("plan");
  const kinds = Object.entries({ ...OF_KEYS, ...OF_PEOPLE }).flatMap(([kind, count]) =>
    Array.from({ length: count }, () => kind as Kind),
  );
  const drawn = Array.from({ length: random.between(2, 9) }, () => random.pick(kinds));
  drawn.splice(random.below(drawn.length), 0, ...random.pick(SCENES));
  return {
    seed,
    // An encrypted root starts at level 3.
    team: random.between(OLD_TEAM_COUNT, TEAM_COUNT - 1),
    siteCount: random.pick([2, 2, 3]),
    actions: drawn.map((kind, at) => ({
      atMs: at * 1_000,
      kind,
      pick: random.below(1_000_000),
      pauseMs: 1_000,
    })),
    untilMs: 0,
  };
}
