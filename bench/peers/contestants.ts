import { automerge } from "./automerge.ts";
import type { Contestant } from "./contestant.ts";
import { hypercore } from "./hypercore.ts";
import { lattice } from "./lattice.ts";
import { pouchdb } from "./pouchdb.ts";
import { yjs } from "./yjs.ts";

export const contestants: ReadonlyMap<string, Contestant> = new Map([
  ["lattice", lattice],
  ["hypercore", hypercore],
  ["yjs", yjs],
  ["automerge-repo", automerge],
  ["pouchdb", pouchdb],
]);
