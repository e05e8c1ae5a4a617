/** Looks for signs that new rows repeat rows of the table. None is certain, so each is only a warning. */
import { idsOfCell } from "../cells/export-cells.ts";
import { valueText } from "../quote.ts";
import { collect } from "./find-rows.ts";
import type { Line } from "./lines.ts";
import { decodeIdByContent } from "./made-ids.ts";
import type { ReadFile } from "./read-file.ts";
import type { ReadLine } from "./read-values.ts";

/** So many new lines are enough to show a mistake, and keep the search short. */
const SAMPLE_LINE_COUNT = 50;

export async function doubtsAbout(file: ReadFile): Promise<string[]> {
  const added = file.lines.filter(({ row }) => row === undefined);
  const someAdded = (standing: Line["standing"]): ReadLine[] =>
    added.filter((line) => line.standing === standing).slice(0, SAMPLE_LINE_COUNT);
  return [
    await respelledId(someAdded("named"), file),
    forgottenKey(someAdded("unnamed"), file),
    gainedIds(file),
  ].filter((text) => text !== undefined);
}

async function respelledId(added: readonly Line[], file: ReadFile): Promise<string | undefined> {
  const { target, lines, columns, keyField } = file;
  const named = new Set(lines.map(({ id }) => id));
  const spellings = added.flatMap(({ id }) =>
    [...idsOfCell(id!.trim()), String(Number(id) || id)].map((other) => [other, id!] as const),
  );
  const originals = new Map(spellings.filter(([other]) => !named.has(other)));
  if (originals.size === 0) return undefined;
  const others = [...originals.keys()];
  const [row] = await collect(
    keyField && target.rowsWith ? target.rowsWith(keyField, others) : target.rows(others),
  );
  if (row === undefined) return undefined;
  const key = (keyField && (row.fields.get(keyField) as string | undefined)) ?? row.id;
  const id = originals.get(key) ?? originals.get(key.slice(target.ownPrefix.length));
  return `${valueText(id, target.shape)} in column "${columns.idName}" is added, although the ${target.shape === "table" ? "table" : "store"} has ${valueText(key, target.shape)}; to update that, spell the cell in the same way`;
}

function forgottenKey(added: readonly ReadLine[], file: ReadFile): string | undefined {
  const { target, sample, rows = sample, newNames, options } = file;
  const ids = new Set(added.length === 0 ? [] : rows.map(({ id }) => id));
  const isId = (value: unknown): boolean =>
    (typeof value === "string" || typeof value === "number") && ids.has(`${target.ownPrefix}${value}`);
  const name = newNames.find((each) => {
    const cells = new Set(added.map(({ values }) => values.get(each)));
    return cells.size === added.length && cells.values().some(isId);
  });
  if (name === undefined) return undefined;
  return `column "${name}" has ids of the table; pass ${options.nameOption("key", name)} to update those rows, because the lines become further rows without it`;
}

function gainedIds(file: ReadFile): string | undefined {
  const { target, lines, sample, rows = sample, columns, keyField } = file;
  const areAllNew = lines.length > 0 && lines.every(({ standing, row }) => standing === "named" && !row);
  const hasMadeIds = rows.some(
    ({ id }) => decodeIdByContent(id.slice(target.ownPrefix.length)) !== undefined,
  );
  if (!areAllNew || !hasMadeIds || keyField !== undefined) return undefined;
  return `the table has no id of column "${columns.idName}", because its rows come from lines without ids, so all lines become new rows; to compare them by content, import the file without that column`;
}
