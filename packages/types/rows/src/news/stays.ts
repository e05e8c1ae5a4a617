/**
 * Finds the groups that a row has been in. Core; no I/O.
 *
 * A *stay* is a group, and the write that has put the row there: its birth, or a *move*. A person may have read the row
 * during any stay. The state has only the present value of a field, so this follows the links of its writes in the log.
 */
import { readHeads } from "@lattice/kvstore/internal";
import { bytesKey, ID_BYTES, readU64be, utf8, type IntentionId } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import { clocksOf, encodeClocks, type Clocks } from "@lattice/store/internal/clocks";
import type { CellWrite, GroupMark, RowsOp, UnreadRow } from "../gen/lattice/rows/v1/rows.ts";
import { STAY_COUNT_MAX } from "../limits.ts";
import { readCells } from "../state/cells.ts";
import { isValue, valueOf } from "../state/content.ts";
import { cellKey, cellName, NO_ELEMENT } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import { groupOf } from "./group.ts";
import type { AnyRow } from "./row-clocks.ts";

interface Grouping {
  readonly table: string;
  readonly by: string;
  /** The group of a row that lacks the field. */
  readonly defaultGroup: string;
}

/** What one write has done to the field, by the id of each row. */
interface FieldWrite {
  readonly clocks: Clocks;
  readonly cellById: ReadonlyMap<string, CellWrite>;
}

export class Stays {
  readonly #context: QueryContext<RowsOp>;
  readonly #grouping: Grouping;
  readonly #cell: string;
  readonly #cellBytes: Uint8Array;
  /** One write can have thousands of rows, so it is decoded only once. */
  readonly #writes = new Map<string, FieldWrite | undefined>();

  constructor(context: QueryContext<RowsOp>, grouping: Grouping) {
    this.#context = context;
    this.#grouping = grouping;
    this.#cell = cellName({ field: grouping.by });
    this.#cellBytes = utf8(this.#cell);
  }

  /** Undefined if the row has not moved since its birth. `group` is the present one. */
  of(row: AnyRow, group: string, births: Clocks): Pick<UnreadRow, "stays" | "hasLostStays"> | undefined {
    const isMove = (id: Uint8Array): boolean => births.values().every((clock) => clock < readU64be(id));
    const heads = this.#headsOf(row);
    const [shown] = heads;
    if (shown === undefined || !isMove(shown.id)) return undefined;

    const stays: GroupMark[] = [{ group, clocks: encodeClocks(clocksOf([shown])) }];
    const pending: Uint8Array[] = heads.map(({ id }) => id);
    const seen = new Set<string>();
    let hasLostStays = false;
    for (const id of pending) {
      if (seen.has(bytesKey(id))) continue;
      seen.add(bytesKey(id));
      const write = seen.size > STAY_COUNT_MAX ? undefined : this.#writeOf(id);
      const cell = write?.cellById.get(row.id);
      if (write === undefined || cell === undefined) {
        hasLostStays = true;
        continue;
      }
      const clocks = encodeClocks(isMove(id) ? write.clocks : births);
      if (id !== shown.id) stays.push({ group: this.#groupIn(cell), clocks });
      if (!isMove(id)) continue;
      // The insertion has left the field out.
      if (cell.supersedes.length === 0)
        stays.push({ group: this.#grouping.defaultGroup, clocks: encodeClocks(births) });
      pending.push(...cell.supersedes.slice(0, STAY_COUNT_MAX));
    }
    return { stays, ...(hasLostStays && { hasLostStays }) };
  }

  /** Frees the decoded writes. Call it after each step. */
  forgetWrites(): void {
    this.#writes.clear();
  }

  #headsOf(row: AnyRow): readonly { readonly id: Uint8Array; readonly author: Uint8Array }[] {
    const only = row instanceof StoredRow ? undefined : row.onlyWriteOf(this.#cellBytes);
    return only ? [only] : readHeads(readCells(this.#context.read), cellKey(row, this.#cell), STAY_COUNT_MAX);
  }

  /** Undefined if a checkpoint has replaced the write. */
  #writeOf(id: Uint8Array): FieldWrite | undefined {
    const key = bytesKey(id);
    // Nothing has checked the links of a cut write.
    if (id.length === ID_BYTES && !this.#writes.has(key))
      this.#writes.set(key, this.#decode(id as IntentionId));
    return this.#writes.get(key);
  }

  #decode(id: IntentionId): FieldWrite | undefined {
    const { table, by } = this.#grouping;
    // A move that counts may build on a cut one, which the person may have seen.
    const op = this.#context.op(id) ?? this.#context.cutOp?.(id);
    if (op === undefined) return undefined;
    const cellById = new Map<string, CellWrite>();
    for (const row of op.payload.rows.filter((each) => each.table === table)) {
      const cell = row.cells.find(({ field, element }) => field === by && element === NO_ELEMENT);
      if (cell !== undefined) cellById.set(row.id, cell);
    }
    return { clocks: clocksOf([op]), cellById };
  }

  #groupIn({ value }: CellWrite): string {
    try {
      return isValue(value) ? groupOf(valueOf(value)) : this.#grouping.defaultGroup;
    } catch {
      // A cut write can have any text as its value.
      return this.#grouping.defaultGroup;
    }
  }
}
