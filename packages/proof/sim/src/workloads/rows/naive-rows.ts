/** A second, naive implementation of `core:rows`. It reads only the log. */
import { bytesKey, compareBytes, type Intention } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { rowsV1 } from "@lattice/rows";
import { maySupersede, naiveHeads, shownHead, type NaiveWrite } from "../../checks/naive-registers.ts";
import { appPayload } from "../app-payload.ts";
import type { ShownRow } from "./tables.ts";

/** Of more heads, a conflict has the shown one and the latest. */
const TOLD_HEAD_COUNT = 32;

/** A write to a register: whether a row exists, its insertion, a field, or an element of a set. */
interface Cell extends NaiveWrite<string> {
  readonly name: string;
  readonly row: string;
  readonly kind: "existence" | "birth" | "field" | "element";
  readonly field: string;
}

/** Returns the rows that exist, by `table/id`. */
export function naiveRows(
  store: Store,
  log: readonly Intention[],
  counting: readonly Intention[],
): Map<string, ShownRow> {
  const counted = new Set(counting.map(({ id }) => bytesKey(id)));
  const texts = counting.flatMap((intention) => rowsOf(store, intention));
  const shown = new Map<string, ShownRow>();
  for (const [name, cells] of Map.groupBy(
    log.flatMap((each) => cellsOf(store, each)),
    ({ row }) => row,
  )) {
    const registers = [...Map.groupBy(cells, (cell) => cell.name).values()].flatMap((writes) => {
      const heads = naiveHeads(writes, counted);
      const head = shownHead(heads);
      if (head === undefined) return [];
      const others = heads.filter((each) => each !== head).toSorted((a, b) => compareBytes(b.id, a.id));
      const told = [head, ...others].slice(0, TOLD_HEAD_COUNT);
      return { ...writes[0]!, ...head, versions: [...new Set(told.map(({ value }) => value ?? ""))] };
    });
    const of = (wanted: Cell["kind"]) => registers.filter(({ kind }) => kind === wanted);
    const [existence] = of("existence");
    const [birth] = of("birth");
    if (existence === undefined) continue;
    const sets = Map.groupBy(of("element"), ({ field }) => field);
    sets.delete("~seen");
    const fields = of("field").filter(({ field }) => !sets.has(field));
    const words = texts
      .flatMap((row) => (`${row.table}/${row.id}` === name ? row.texts : []))
      // A compaction only repeats earlier words.
      .filter(({ snapshot }) => snapshot === undefined)
      .filter(({ generation }) => String(generation) === (birth?.value ?? "0"))
      .flatMap(
        ({ update }) =>
          Buffer.from(update)
            .toString("latin1")
            .match(/<\w+>(?=\0$)/) ?? [],
      );
    shown.set(name, {
      values: Object.fromEntries([
        ...fields.map(({ field, value }) => [field, JSON.parse(value!)]),
        ...[...sets].map(([field, elements]) => [
          field,
          elements.map(({ value }) => JSON.parse(value!) as string).toSorted(),
        ]),
      ]) as ShownRow["values"],
      conflicts: fields.flatMap(({ field, versions }) =>
        versions.length > 1 ? [[field, ...versions.toSorted()]] : [],
      ),
      author: (birth ?? existence).author,
      createdMs: Buffer.from((birth ?? existence).id).readUIntBE(0, 6),
      updatedMs: Buffer.from(existence.id).readUIntBE(0, 6),
      words,
    });
  }
  return shown;
}

export function cellsOf(store: Store, intention: Intention): Cell[] {
  const { id, author } = intention;
  return rowsOf(store, intention).flatMap(
    ({ table, id: rowId, isDeleted, supersedes, birth, cells }): Cell[] => {
      const row = `${table}/${rowId}`;
      const common = { id, author, row, field: "" };
      const births = birth === undefined ? [] : [birth];
      return [
        { ...common, name: row, kind: "existence", value: isDeleted ? undefined : "yes", supersedes },
        ...births.map(({ generation, supersedes: earlier }): Cell => {
          return {
            ...common,
            name: `${row}/`,
            kind: "birth",
            value: String(generation),
            supersedes: earlier,
          };
        }),
        ...cells.map(({ field, element, value, supersedes: earlier }): Cell => ({
          ...common,
          name: `${row}/${field}/${element}`,
          kind: element === "" ? "field" : "element",
          field,
          value: value === "" ? undefined : element || value,
          supersedes: earlier,
        })),
      ];
    },
  );
}

/** One invalid part makes the whole operation void. */
function rowsOf(store: Store, intention: Intention): readonly rowsV1.RowWrite[] {
  const { rows = [] } = appPayload(store, intention, rowsV1.RowsOp) ?? {};
  const isSound = (row: rowsV1.RowWrite): boolean =>
    row.table !== "" &&
    row.id !== "" &&
    [row, ...row.cells].every(({ supersedes }) => maySupersede(intention.id, supersedes));
  return rows.every(isSound) ? rows : [];
}
