/**
 * Plans a move of rows from a team's root into its data child. Core; no I/O.
 *
 * kvstore's `moveRegister` decides for the existence of a row, each field and each element. Rich texts are united.
 */
import { HEAD_COUNT_MAX, moveRegister, type Head, type MovedWrite } from "@lattice/kvstore/internal";
import { equalBytes, type Move, type MovePlan, type StateReader } from "@lattice/store";
import type { Birth, CellWrite, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { isCircleTable } from "../names.ts";
import { emptyWrite, inOps, isSameContent, splitBySize, textsOf } from "../recreate.ts";
import { contentFields, contentOf, REMOVED } from "../state/content.ts";
import { BIRTH, cellName, EXISTENCE, NO_BYTES, rowKey, SEEN_FIELD, type RowName } from "../state/keys.ts";
import { headsOf, StoredRow } from "../state/stored-row.ts";
import { decodeUtf8 } from "../utf8.ts";

/** The parts of a row that the ops of a move name. */
interface NamedRow extends RowName {
  readonly cells: Map<string, Pick<CellWrite, "field" | "element"> & { readonly isCut: boolean }>;
  hasTexts: boolean;
  isCut: boolean;
}

export function moveRows(move: Move<RowsOp>): MovePlan<RowsOp> {
  const plans = namedRows(move).map((row) => moveRow(row, move));
  return {
    copies: [...inOps(plans.flatMap(({ copies }) => copies))],
    repairs: [...inOps(plans.flatMap(({ repairs }) => repairs))],
  };
}

function namedRows({ ops }: Move<RowsOp>): NamedRow[] {
  const rows = new Map<string, NamedRow>();
  for (const { payload, kind } of ops)
    for (const { table, id, cells, texts } of payload.rows) {
      // A sealed value opens only in its store, and with its author.
      if (isCircleTable(table)) continue;
      const key = rowKey({ table, id });
      const row: NamedRow = rows.get(key) ?? { table, id, cells: new Map(), hasTexts: false, isCut: false };
      rows.set(key, row);
      const isCut = kind === "cut";
      row.isCut ||= isCut;
      row.hasTexts ||= texts.length > 0 && kind !== "doubled";
      for (const { field, element } of cells) {
        const name = cellName({ field, element });
        // The notes of a delete name writes of the root's log.
        if (field !== SEEN_FIELD && (isCut || !row.cells.has(name)))
          row.cells.set(name, { field, element, isCut });
      }
    }
  return [...rows.values()];
}

function moveRow(row: NamedRow, move: Move<RowsOp>): MovePlan<RowWrite> {
  const from = new StoredRow(move.root, row);
  const to = new StoredRow(move.child, row);
  const [existence] = moveExistence(row, move);
  const exists = existence === undefined ? to.exists : existence.value !== undefined;
  // The fields of a deleted row move too, because the root may restore it. They must not spoil a row that the child shows.
  const takesContent = from.exists || !exists;

  const layers: CellWrite[][] = [];
  const repaired: CellWrite[] = [];
  for (const [name, { field, element, isCut }] of takesContent ? row.cells : []) {
    const heads = { inRoot: headsIn(move.root, row, name), inChild: headsIn(move.child, row, name) };
    for (const [at, { value, supersedes, isRepair }] of moveRegister(
      { ...heads, isCut, isAlike },
      move,
    ).entries()) {
      const content = value === undefined ? REMOVED : decodeUtf8(value);
      (isRepair ? repaired : (layers[at] ??= [])).push({
        field,
        element,
        ...contentFields(field, content),
        supersedes,
      });
    }
  }

  // Each write of a row also writes whether it exists.
  const empty = { ...emptyWrite(to), isDeleted: !exists };
  const writesOf = (cells: CellWrite[]): RowWrite[] =>
    splitBySize(cells).map((part) => ({ ...empty, cells: part }));
  // The layers are reversed, so that the shown versions are written last.
  const copies = layers.toReversed().flatMap(writesOf);
  const repairs = repaired.length > 0 ? writesOf(repaired) : [];
  const addToFirst = (writes: RowWrite[], part: Partial<RowWrite>): void => {
    writes[0] = { ...(writes[0] ?? empty), ...part };
  };
  if (existence) addToFirst(existence.isRepair ? repairs : copies, { supersedes: existence.supersedes });
  const birth = takesContent ? birthOf(from, move) : undefined;
  if (birth) addToFirst(copies, { birth });

  const { generation } = birth ?? to;
  // A snapshot would replace the child's text. Without that property, the same bytes are added to it.
  const texts = row.hasTexts && takesContent ? textsOf({ read: move.root, row: from }, () => {}) : [];
  for (const { snapshot: _snapshot, ...text } of texts)
    copies.push({ ...empty, texts: [{ ...text, generation }] });
  return { copies, repairs };
}

function moveExistence(row: NamedRow, move: Move<RowsOp>): MovedWrite[] {
  // The value is a sequence number, which differs between the stores.
  const inStore = (read: StateReader): Head[] =>
    headsIn(read, row, EXISTENCE).map((head) => ({ ...head, value: head.value && NO_BYTES }));
  const hasSameState = (one: Head, other: Head): boolean => one.value === other.value;
  return moveRegister(
    { inRoot: inStore(move.root), inChild: inStore(move.child), isCut: row.isCut, isAlike: hasSameState },
    move,
  );
}

/** A row that a user has inserted in the child keeps its birth, and with that its author and its rich texts. */
function birthOf(from: StoredRow, move: Move<RowsOp>): Birth | undefined {
  const original = from.birth?.shown;
  if (original === undefined) return undefined;
  const inChild = headsIn(move.child, from, BIRTH);
  // If an admin has moved the row too, its author writes the birth once more, so that the row shows that author.
  const isOwn = ({ author }: Head): boolean => equalBytes(author, move.author);
  const isReclaimed = isOwn(original) && inChild[0] !== undefined && !isOwn(inChild[0]);
  if (!move.isDue(original.id) && !isReclaimed) return undefined;
  if (inChild.some((head) => move.moveThatMade(head) === undefined)) return undefined;
  return { generation: from.generation, createdMs: from.createdMs, supersedes: inChild.map(({ id }) => id) };
}

function headsIn(read: StateReader, row: RowName, cell: string): readonly Head[] {
  return headsOf(read, row, cell, HEAD_COUNT_MAX);
}

function isAlike(one: Head, other: Head): boolean {
  return isSameContent(contentOf(one), contentOf(other));
}
