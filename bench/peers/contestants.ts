import { automerge } from "./automerge.ts";
import type { Contestant } from "./contestant.ts";
import { hypercore } from "./hypercore.ts";
import { lattice, latticeSnapshot } from "./lattice.ts";
import { loro } from "./loro.ts";
import { pouchdb } from "./pouchdb.ts";
import { yjs } from "./yjs.ts";

export const contestants: ReadonlyMap<string, Contestant> = new Map([
  ["lattice", lattice],
  ["lattice-snapshot", latticeSnapshot],
  ["hypercore", hypercore],
  ["yjs", yjs],
  ["loro", loro],
  ["automerge-repo", automerge],
  ["pouchdb", pouchdb],
]);
