/**
 * Produces the content of `store export` for a key-value store, as JSON Lines or CSV. It yields one part for
 * each page of entries, with the number of keys so far. At the end, it warns about what these formats cannot
 * hold.
 */
import { counted, utf8 } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { guardFormulas } from "./csv/formulas.ts";
import { csvLine, csvStart } from "./csv/write-csv.ts";
import { ENTRY_FIELDS, toFields } from "./entry-fields.ts";
import type { PlainFormat } from "./format.ts";
import type { Entry, KeyValueStore } from "./key-value-store.ts";

export async function* keyParts(
  context: Context,
  store: KeyValueStore,
  { args, format }: { args: CommandArguments; format: PlainFormat },
): AsyncGenerator<{ data: Uint8Array; count: number; missing?: readonly string[] }> {
  const delimiter = format === "tsv" ? "\t" : ",";
  // `--bare` leaves cells as they are, even if a spreadsheet would run them as formulas.
  const cellsOf = args.has("bare") ? toFields : (entry: Entry) => guardFormulas(toFields(entry));
  const lineOf = (entry: Entry): string => {
    if (format === "jsonl") return `${JSON.stringify(toFields(entry))}\n`;
    const cells = cellsOf(entry);
    return csvLine(
      ENTRY_FIELDS.map((name) => cells[name] ?? ""),
      delimiter,
    );
  };

  let count = 0;
  let conflictCount = 0;
  // `csvStart` gives a file the byte order mark that Excel needs, and gives standard output none.
  if (format !== "jsonl")
    yield { data: utf8(csvStart(args.text("file")) + csvLine(ENTRY_FIELDS, delimiter)), count };
  for await (const entries of store.pages(utf8(args.value("prefix") ?? ""))) {
    count += entries.length;
    conflictCount += entries.filter(({ conflicted }) => conflicted).length;
    context.progress(`store export: ${counted(count, "key")}`);
    yield { data: utf8(entries.map(lineOf).join("")), count };
  }

  // `pages` has counted these keys while it left them out.
  if (store.fileCount > 0) {
    const text = `${counted(store.fileCount, "key with a file is", "keys with files are")} left out`;
    context.output.warn(text);
    yield { data: new Uint8Array(), count, missing: [text] };
  }
  if (conflictCount > 0)
    context.output.warn(
      `${counted(conflictCount, "key has", "keys have")} several versions; the file contains only the one that the store shows`,
    );
}
