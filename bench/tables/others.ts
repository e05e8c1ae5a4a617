/** The libraries beside Lattice in Node. None of them signs or encrypts, and only SQLite writes durably. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { installLibraries, requireLibrary } from "../peers/libraries.ts";
import { timed } from "../report.ts";
import { diskBytesOf, searchMsOf, type Figures } from "./figures.ts";
import { ABSENT_WORD, inBatches, makeTickets, type Ticket } from "./tickets.ts";

export const BATCH_COUNT = 500;

interface MergeableStore {
  transaction(work: () => void): void;
  setRow(table: string, id: string, row: object): void;
  getRowIds(table: string): string[];
  getCell(table: string, id: string, cell: string): string;
  getMergeableContent(): unknown;
  setMergeableContent(content: unknown): void;
}

interface LoroMap {
  set(key: string, value: unknown): void;
  setContainer(key: string, map: LoroMap): LoroMap;
  toJSON(): Record<string, Ticket>;
}

interface LoroDoc {
  getMap(name: string): LoroMap;
  commit(): void;
  export(mode: { mode: "snapshot" }): Uint8Array;
  import(bytes: Uint8Array): unknown;
}

const isFound = (note: string): boolean => note.toLowerCase().includes(ABSENT_WORD);

export async function sqlite(count: number, directory: string): Promise<Figures> {
  using database = new DatabaseSync(join(directory, "tickets.db"));
  const fields = Object.keys(makeTickets(1).next().value as Ticket).slice(1);
  database.exec(
    `pragma journal_mode = wal; pragma synchronous = full; create table tickets (id primary key, ${fields.join()})`,
  );
  for (const field of fields) database.exec(`create index by_${field} on tickets (${field})`);
  const insert = database.prepare(`insert into tickets values (?${", ?".repeat(fields.length)})`);
  const importMs = await timed(async () => {
    for (const batch of inBatches(count, BATCH_COUNT)) {
      database.exec("begin");
      for (const ticket of batch) insert.run(...Object.values({ ...ticket, isPaid: Number(ticket.isPaid) }));
      database.exec("commit");
    }
  });
  database.exec("pragma wal_checkpoint(truncate)");
  const search = database.prepare("select id from tickets not indexed where note like ?");
  const searchMs = await searchMsOf(() => search.all(`%${ABSENT_WORD}%`).length);
  return { importMs, searchMs, diskBytes: diskBytesOf(directory) };
}

export async function tinybase(count: number): Promise<Figures> {
  const folder = join(import.meta.dirname, "../app");
  installLibraries(folder);
  const { createMergeableStore } = createRequire(`${folder}/`)("tinybase/mergeable-store") as {
    createMergeableStore: () => MergeableStore;
  };
  const [store, copy] = [createMergeableStore(), createMergeableStore()];
  let saved = "";
  const importMs = await timed(async () => {
    for (const batch of inBatches(count, BATCH_COUNT))
      store.transaction(() => batch.forEach(({ id, ...fields }) => store.setRow("tickets", id, fields)));
    saved = JSON.stringify(store.getMergeableContent());
  });
  const joinMs = await timed(async () => copy.setMergeableContent(JSON.parse(saved)));
  const searchMs = await searchMsOf(
    () => copy.getRowIds("tickets").filter((id) => isFound(copy.getCell("tickets", id, "note"))).length,
  );
  return { importMs, joinMs, searchMs, diskBytes: saved.length, downloadBytes: saved.length };
}

export async function loro(count: number): Promise<Figures> {
  installLibraries();
  const library = requireLibrary<{ LoroDoc: new () => LoroDoc; LoroMap: new () => LoroMap }>("loro-crdt");
  const [doc, copy] = [new library.LoroDoc(), new library.LoroDoc()];
  let saved: Uint8Array = new Uint8Array();
  const importMs = await timed(async () => {
    for (const batch of inBatches(count, BATCH_COUNT)) {
      for (const { id, ...fields } of batch) {
        const row = doc.getMap("tickets").setContainer(id, new library.LoroMap());
        for (const [name, value] of Object.entries(fields)) row.set(name, value);
      }
      doc.commit();
    }
    saved = doc.export({ mode: "snapshot" });
  });
  let all: Ticket[] = [];
  const joinMs = await timed(async () => {
    copy.import(saved);
    all = Object.values(copy.getMap("tickets").toJSON());
  });
  const searchMs = await searchMsOf(() => all.filter(({ note }) => isFound(note)).length);
  return { importMs, joinMs, searchMs, diskBytes: saved.length, downloadBytes: saved.length };
}
