/** The other libraries are outside the workspace, so this declares the parts that the pages use. */

declare module "tinybase/mergeable-store" {
  export function createMergeableStore(): {
    setTable(table: string, rows: object): void;
    getCell(table: string, id: string, cell: string): string;
    setCell(table: string, id: string, cell: string, value: string): void;
    addDidFinishTransactionListener(listener: () => void): void;
  };
}

declare module "tinybase/indexes" {
  export function createIndexes(store: object): {
    setIndexDefinition(
      ...definition: [string, string, string, string, undefined, (a: number, b: number) => number]
    ): void;
    getSliceRowIds(index: string, slice: string): string[];
  };
}

declare module "tinybase/persisters/persister-indexed-db" {
  export function createIndexedDbPersister(
    store: object,
    database: string,
  ): Record<"load" | "save" | "startAutoSave", () => Promise<void>> & { isAutoSaving(): boolean };
}

declare module "dexie" {
  interface Table<Row> {
    bulkAdd(rows: readonly Row[]): Promise<void>;
    update(id: string, patch: Partial<Row>): Promise<void>;
    where(index: string): this;
    between(from: unknown, to: unknown): this;
    reverse(): this;
    limit(count: number): this;
    toArray(): Promise<Row[]>;
    count(): Promise<number>;
  }
  export class Dexie {
    constructor(name: string);
    version(version: number): { stores(indexes: Record<string, string>): void };
    table(name: string): Table<{ id: string; title: string }>;
    open(): Promise<void>;
  }
  export function liveQuery<T>(query: () => Promise<T>): { subscribe(listener: (value: T) => void): void };
}

declare module "@sqlite.org/sqlite-wasm" {
  export interface Database {
    exec(sql: string): void;
    prepare(sql: string): { bind(values: unknown[]): { stepReset(): void }; finalize(): void };
    transaction(work: () => void): void;
    selectObjects(sql: string): unknown[];
    selectValue(sql: string): unknown;
  }
  export default function initialize(): Promise<{
    installOpfsSAHPoolVfs(options: object): Promise<{ OpfsSAHPoolDb: new (file: string) => Database }>;
  }>;
}
