/** The rows of `meta` that describe a state: its cursor, the sums of its tables, and whether its indexes are complete. Core. */
import { assert, defined, SetSum, sha256Parts, utf8, versioned, ZERO_ID, type Hash } from "@lattice/model";
import type { Storage, Table } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { SYSTEM_LAYOUT } from "@lattice/systemstore";
import { noteOf, putNote } from "./code/code-note.ts";
import { decodeCursor, encodeCursor, type Code, type Cursor } from "./cursor.ts";
import { IndexUpdater } from "./index-updater.ts";
import type { WitnessLog } from "../log/log.ts";
import { PendingSums, sumKey } from "./pending-sums.ts";
import { CUT_SUM, digestedTables, indexTables, META_TABLE, UNAGREED_SUM } from "../base/tables.ts";

/** The digest of one table. */
export interface TableSum {
  readonly table: string;
  readonly sum: SetSum;
}

export interface StateMetadataOptions {
  readonly storage: Pick<Storage, "table" | "transaction">;
  readonly log: WitnessLog;
  readonly type: StoreType;
  /** See `Cursor.isGuarded`. */
  readonly isGuarded: () => boolean;
  readonly isLayered: () => boolean;
  /** Whether the rows stay those of the code that the cursor names; see `CodeGuard`. */
  readonly keepsCode: () => boolean;
}

type Position = Pick<Cursor, "wseq" | "systemWseq" | "latestOp" | "isReplaying">;

const CURSOR_KEY = utf8("cursor");
const START: Position = { wseq: 0, systemWseq: 0, latestOp: ZERO_ID };

/** Reads the rows once. After other code has changed them, a new instance is needed. */
export class StateMetadata {
  readonly #options: StateMetadataOptions;
  readonly #sums = new Map<string, SetSum>();
  #cursor: Cursor;
  readonly indexes: IndexUpdater;
  /** Every change of a sum comes with a new cursor. */
  readonly digest: () => Hash = versioned(
    () => this.#cursor,
    () => sha256Parts(...this.tableSums().flatMap(({ table, sum }) => [utf8(`${table}\0`), sum.encode()])),
  );

  constructor(options: StateMetadataOptions) {
    const { storage, type } = options;
    this.#options = options;
    const meta = storage.table(META_TABLE);
    const stored = meta.get(CURSOR_KEY);
    // A damaged cursor must not match any log.
    const systemWseq = stored === undefined ? 0 : Number.MAX_SAFE_INTEGER;
    this.#cursor = (stored && decodeCursor(stored)) ?? { ...this.#cursorAt(START), systemWseq };
    this.indexes = new IndexUpdater(type, meta, stored);
    for (const name of [...digestedTables(type), ...indexTables(type), CUT_SUM, UNAGREED_SUM]) {
      const row = meta.get(sumKey(name));
      this.#sums.set(name, (row && SetSum.decode(row)) ?? new SetSum());
    }
  }

  get cursor(): Cursor {
    return this.#cursor;
  }

  get isEmpty(): boolean {
    return this.#sums.values().every((sum) => sum.count === 0);
  }

  sumOf(name: string): SetSum {
    return defined(this.#sums.get(name), "each declared table has a sum");
  }

  tableSums(tables: readonly string[] = digestedTables(this.#options.type)): TableSum[] {
    return tables.toSorted().map((table) => ({ table, sum: this.sumOf(table) }));
  }

  /** The sums for one transaction. */
  pendingSums(): PendingSums {
    return new PendingSums(this.#sums);
  }

  /** Stores the sums and a position. Pass the result to `keep` after the commit. */
  write(table: (name: string) => Table, sums: PendingSums, at: Position): Cursor {
    assert(at.wseq <= at.systemWseq, "the store type's part is never ahead of the system table");
    const { type, isLayered, keepsCode } = this.#options;
    const cursor = { ...this.#cursorAt(at), ...(isLayered() && { isLayered: true }) };
    if (keepsCode()) cursor.code = this.#cursor.code;
    const meta = table(META_TABLE);
    if (this.#cursor.systemWseq === 0) putNote(meta, noteOf(type));
    const row = encodeCursor(cursor);
    meta.put(CURSOR_KEY, row);
    this.indexes.mark(meta, row);
    sums.write(meta);
    return cursor;
  }

  keep(cursor: Cursor, sums: PendingSums): void {
    this.#cursor = cursor;
    sums.keep();
  }

  /** Runs a step of the index rebuild. Returns false if the indexes are up to date. */
  fillIndexes(): boolean {
    if (!this.indexes.isBehind) return false;
    const sums = this.pendingSums();
    const filling = this.#options.storage.transaction((table) => {
      const next = this.indexes.fill(table, sums, encodeCursor(this.#cursor));
      sums.write(table(META_TABLE));
      return next;
    });
    this.keep({ ...this.#cursor }, sums);
    this.indexes.noteFilled(filling);
    return true;
  }

  #cursorAt({ wseq, systemWseq, latestOp, isReplaying }: Position): Cursor {
    const { log, type, isGuarded } = this.#options;
    return {
      wseq,
      systemWseq,
      chainHash: log.chainHashAt(systemWseq),
      latestOp: wseq === 0 ? ZERO_ID : latestOp,
      code: codeOf(type),
      isGuarded: isGuarded(),
      ...(wseq > 0 && isReplaying === true && { isReplaying }),
    };
  }
}

export function codeOf({ schema, layout = 1 }: StoreType): Code {
  return { schema, typeLayout: layout, systemLayout: SYSTEM_LAYOUT };
}
