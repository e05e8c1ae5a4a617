/** Two libraries that merge rows in memory. Neither signs, encrypts or writes durably. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { installLibraries, requireLibrary } from "../../peers/libraries.ts";
import { ownMs } from "../meters.ts";
import { counted, printSize, printTime } from "../print.ts";
import { measureSearches } from "../queries.ts";
import type { Stage } from "../stage.ts";
import { jsonBytes, makeBatches, type Ticket } from "../tickets.ts";

type Figures = Readonly<Record<"importMs" | "loadMs" | "searchMs" | "savedBytes", number>>;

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

const has = (note: string, text: string): boolean => note.toLowerCase().includes(text);

export async function others(stage: Stage): Promise<void> {
  const count = stage.scaled(10_000);
  for (const [name, measure] of Object.entries({ TinyBase: tinybase, Loro: loro })) {
    const { importMs, loadMs, searchMs, savedBytes } = await measure(count);
    printTime(`${name} imports ${counted(count)} rows`, importMs);
    printSize("  the saved form", savedBytes, { peer: ["the JSON", jsonBytes(count)] });
    printTime("  load that", loadMs);
    printTime("  a further search", searchMs);
  }
}

async function tinybase(count: number): Promise<Figures> {
  const folder = join(import.meta.dirname, "../../app");
  installLibraries(folder);
  const { createMergeableStore } = createRequire(`${folder}/`)("tinybase/mergeable-store") as {
    createMergeableStore: () => MergeableStore;
  };
  const store = createMergeableStore();
  const copy = createMergeableStore();
  let saved = "";
  const batches = makeBatches(count);
  const importMs = await ownMs(() => {
    for (const batch of batches)
      store.transaction(() => batch.forEach(({ id, ...fields }) => store.setRow("tickets", id, fields)));
    saved = JSON.stringify(store.getMergeableContent());
  });
  const loadMs = await ownMs(() => copy.setMergeableContent(JSON.parse(saved)));
  const { searchMs } = await measureSearches(
    count,
    (text) => copy.getRowIds("tickets").filter((id) => has(copy.getCell("tickets", id, "note"), text)).length,
  );
  return { importMs, loadMs, searchMs, savedBytes: saved.length };
}

async function loro(count: number): Promise<Figures> {
  installLibraries();
  const library = requireLibrary<{ LoroDoc: new () => LoroDoc; LoroMap: new () => LoroMap }>("loro-crdt");
  const doc = new library.LoroDoc();
  const copy = new library.LoroDoc();
  let saved: Uint8Array = new Uint8Array();
  const batches = makeBatches(count);
  const importMs = await ownMs(() => {
    for (const batch of batches) {
      for (const { id, ...fields } of batch) {
        const row = doc.getMap("tickets").setContainer(id, new library.LoroMap());
        for (const [name, value] of Object.entries(fields)) row.set(name, value);
      }
      doc.commit();
    }
    saved = doc.export({ mode: "snapshot" });
  });
  let all: Ticket[] = [];
  const loadMs = await ownMs(() => {
    copy.import(saved);
    all = Object.values(copy.getMap("tickets").toJSON());
  });
  const { searchMs } = await measureSearches(
    count,
    (text) => all.filter(({ note }) => has(note, text)).length,
  );
  return { importMs, loadMs, searchMs, savedBytes: saved.length };
}
