/** A second, naive implementation of the rule for parents. It reads only the log, and walks up from each row. */
import { bytesKey, toHex, type Intention } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { naiveHeads } from "../../checks/naive-registers.ts";
import { cellsOf } from "./naive-rows.ts";
import { RELATIONS, type Rows } from "./tables.ts";

export interface NaiveParents {
  readonly hidden: readonly string[];
  /** Each with the rows that it may name as its parent: missing ones, or else those that lead back to it. */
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
  const visible = new Map([...all].filter(([name]) => !hidden.includes(name)));
  for (const name of visible.keys()) {
    const inCycle = parentsOf(visible, name).filter((parent) => leadsTo(visible, [parent], name));
    if (inCycle.length > 0 && !orphans.has(name)) orphans.set(name, inCycle);
  }
  return { hidden, orphans };
}

/** Whether the first row of the path is `goal`, or is below it. */
function leadsTo(all: Rows, path: string[], goal: string): boolean {
  if (path[0] === goal) return true;
  return parentsOf(all, path[0]!).some(
    (parent) => !path.includes(parent) && leadsTo(all, [parent, ...path], goal),
  );
}

/** Each path begins with a row that does not exist. */
function pathsUp(all: Rows, path: string[]): string[][] {
  if (!all.has(path[0]!)) return [path];
  return parentsOf(all, path[0]!).flatMap((parent) =>
    path.includes(parent) ? [] : pathsUp(all, [parent, ...path]),
  );
}

function parentsOf(all: Rows, name: string): string[] {
  const values = all.get(name)?.values ?? {};
  return RELATIONS.filter(({ table, field }) => name.startsWith(`${table}/`) && field in values).map(
    ({ field, parent }) => `${parent}/${values[field] as string}`,
  );
}
