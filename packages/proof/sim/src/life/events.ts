/** The features and accidents that must meet each other in a search. One counts only if it has really happened. */
import type { Events } from "../pairs.ts";
import type { Team } from "./team.ts";

/** Each has happened if the seed has this count, or if the function says so in the end. */
const SIGNS: Readonly<Record<string, string | ((team: Team) => boolean)>> = {
  keys: ({ hasRows }) => !hasRows,
  rows: ({ hasRows }) => hasRows,
  "no people": ({ hasPeople }) => !hasPeople,
  keeper: ({ keeper }) => keeper !== undefined,
  checkpoint: ({ people }) => people.some(({ machine }) => machine.stores().some(({ log }) => log.snapshot)),
  erasure: "done erase",
  file: "done putFile",
  "some children": "done deleteCopy",
  backup: "done import",
  removal: "done revoke",
  readmission: "done readmit",
  "role change": "done setRole",
  "second device": "done joinAsDevice",
  recovery: "done recover",
  thief: "done plunder",
  "leaked invite": "done joinAsThief",
  liar: "done lie",
  "power failure": "power failures",
  "lost disk": "lost disks",
  "damaged file": "damaged files",
  "dishonest keeper": "dishonest keepers",
  "restored keeper": "restored keepers",
  "damaged keeper": "damaged keepers",
  "full quota": "full quotas",
};

const COMMANDS =
  `put delete restore read createChild keepChildren dropFiles force leave archive destroy export copy join wait status
  verify doctor prune archiveFor removeDevice removeStolen withPhrase handOver waitForPerson
  keepWrites goBack coverUp dismissKeeper putOwnRow forgeRow`.split(/\s+/);

const NEEDS_PEOPLE = ["keeper", "role change", "second device", "recovery", "thief", "leaked invite"];
const NEEDS_KEEPER = ["dishonest keeper", "restored keeper", "damaged keeper", "full quota"];

export const LIFE_EVENTS: Events = {
  names: Object.keys(SIGNS),
  singles: [
    ...COMMANDS.map((name) => `done ${name}`),
    "news: rows read on another device",
    "news: steps across a checkpoint",
    "abused invites",
    "read back from a member",
    "read back from the keeper",
  ],
  exclusive: [["keys", "rows"], ...[...NEEDS_PEOPLE, ...NEEDS_KEEPER].map((name) => ["no people", name])],
};

export const INVITE_EVENTS: Events = {
  names: [],
  singles: [
    ...["open", "used", "expired", "revoked"].map((state) => `abused ${state} tickets`),
    ...["useInvite", "withdrawInvite", "expel", "replacePhrase"].map((name) => `done ${name}`),
  ],
};

/** Call this while the nodes still run. */
export function countEvents(team: Team): void {
  for (const [name, sign] of Object.entries(SIGNS))
    if (typeof sign === "string" ? team.trace.counts.has(sign) : sign(team)) team.trace.count(name);
}
