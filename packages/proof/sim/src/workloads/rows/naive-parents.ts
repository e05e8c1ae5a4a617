/** A second, naive implementation of the rule for parents. It reads only the log, and walks up from each row. */
import { bytesKey, toHex, type Intention } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { naiveHeads } from "../../checks/naive-registers.ts";
import { cellsOf } from "./naive-rows.ts";
import { RELATIONS, type Rows } from "./tables.ts";

export interface NaiveParents {
  readonly hidden: readonly string[];
  /** Each with the missing rows that it may name as its parent. */
  readonly orphans: ReadonlyMap<string, readonly string[]>;
}

export function naiveParents(
  store: Store,
  all: Rows,
  { log, counting }: Record<"log" | "counting", readonly Intention[]>,
): NaiveParents {
  const seqs = new Map(counting.map(({ id, seq }) => [bytesKey(id), Number(seq)]));
  const counted = new Set(seqs.keys());
  const registers = Map.groupBy(
    log.flatMap((each) => cellsOf(store, each)),
    ({ name }) => name,
  );
  const headsOf = (name: string) => naiveHeads(registers.get(name) ?? [], counted);
  const hasSeen = (deleted: string, name: string): boolean => {
    const marks = [...registers.keys()]
      .filter((each) => each.startsWith(`${deleted}/~seen/`))
      .flatMap(headsOf)
      .map(({ value = '""' }) => (JSON.parse(value) as string).split(" "));
    return headsOf(name).every(
      ({ id, author, value }) =>
        value === undefined ||
        headsOf(deleted).some((head) => bytesKey(head.id) === bytesKey(id)) ||
        marks.some(
          ([device, seq, ms]) =>
            device === toHex(author) &&
            seqs.get(bytesKey(id))! <= Number(seq) &&
            Buffer.from(id).readUIntBE(0, 6) <= Number(ms),
        ),
    );
  };
  const paths = [...all.keys()].flatMap((name) => pathsUp(all, [name]));
  const isSeen = ([top, ...below]: string[]): boolean => below.every((name) => hasSeen(top!, name));
  const hidden = paths.filter(isSeen).map((path) => path.at(-1)!);
  const orphans = new Map<string, string[]>();
  for (const path of paths) {
    const name = path.at(-1)!;
    if (!hidden.includes(name) && path.slice(1, -1).every((each) => hidden.includes(each)))
      orphans.set(name, [...(orphans.get(name) ?? []), path[0]!]);
  }
  return { hidden, orphans };
}

/** Each path begins with a row that does not exist. */
function pathsUp(all: Rows, path: string[]): string[][] {
  const row = all.get(path[0]!);
  if (row === undefined) return [path];
  return RELATIONS.filter(({ table, field }) => path[0]!.startsWith(`${table}/`) && field in row.values)
    .map(({ field, parent }) => `${parent}/${row.values[field] as string}`)
    .flatMap((parent) => (path.includes(parent) ? [] : pathsUp(all, [parent, ...path])));
}
