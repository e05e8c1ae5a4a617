/** Random changes of folders, which can form cycles, and of notes, which have a write rule and up to two parents. */
import { toHex } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { authorsId, rowsV1 } from "@lattice/rows/client";
import type { Prng } from "../../prng.ts";
import { NOTES } from "./tables.ts";

const { Change, Change_Kind: Kind } = rowsV1;
export const FOLDERS = ["a", "b", "c", "d"] as const;

export function treeChanges(store: Store, random: Prng, word: string): rowsV1.Change[] {
  const kinds = [Kind.UPSERT, Kind.UPSERT, Kind.UPSERT, Kind.UPSERT, Kind.DELETE, Kind.DELETE, Kind.RESTORE];
  const changes = Array.from({ length: random.between(1, 4) }, () => {
    const edit = treeEdit(store, random, word);
    const kind = random.pick(kinds);
    return kind === Kind.UPSERT ? edit : { ...edit, kind, fields: "" };
  });
  return [...new Map(changes.map((change) => [change.id, change])).values()];
}

export function treeEdit({ roster, author }: Store, random: Prng, word: string): rowsV1.Change {
  const row = random.chance(0.65)
    ? { table: "folders", id: random.pick(FOLDERS) }
    : { table: NOTES, id: authorsId(toHex(roster.person ?? author), random.pick(["x", "y"])) };
  const refs = ["in", "also"].filter(() => random.chance(0.7)).map((field) => [field, random.pick(FOLDERS)]);
  return Change.create({
    ...row,
    kind: Kind.UPSERT,
    fields: JSON.stringify({ word, ...Object.fromEntries(refs) }),
  });
}
