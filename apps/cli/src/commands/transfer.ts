/** Commands that move the data of a store to and from files. */
import type { Flag } from "../line/flags.ts";
import { phraseFlags } from "../people/phrase-flags.ts";
import type { Command } from "./command.ts";

const FORMAT: Flag = {
  name: "format",
  value: "FORMAT",
  help: "lattice, jsonl, csv or tsv; by default, the file decides",
};

const TABLE: Flag = {
  name: "table",
  value: "NAME",
  help: "JSON Lines, CSV: the table, in a store of rows; default: the name of the file",
};

export const transferCommands: readonly Command[] = [
  {
    path: ["store", "export"],
    json: { text: '{"file", "format", "total_count", "bytes"}, and "missing" if it lacks something' },
    group: "store",
    summary: "Save the store and its child stores as a signed file, or its content as .jsonl or .csv",
    positionals: [{ name: "file" }],
    flags: [
      FORMAT,
      { name: "since", value: "FILE", help: "signed: only what is new since this earlier export" },
      { name: "accept-ahead", help: "signed: export even if unsent writes are dated ahead" },
      {
        name: "accept-incomplete",
        help: "succeed even if the export lacks a child store, a file or its key",
      },
      { name: "prefix", value: "TEXT", help: "JSON Lines, CSV: only keys that start with TEXT" },
      TABLE,
      {
        name: "circle",
        value: "NAME",
        help: "JSON Lines, CSV: take the table from your circle with this name, or with these people",
      },
      {
        name: "bare",
        help: "JSON Lines, CSV: leave out $base, and do not guard cells that a spreadsheet would run as formulas",
      },
      { name: "force", help: "replace FILE if it exists" },
    ],
    run: async (context, args) => (await import("../transfer/export.ts")).exportStore(context, args),
  },
  {
    path: ["store", "import"],
    json: {
      text: 'one per file: {"file", "format", "store", "total_count", "written_count", "invalid_count"}. JSON Lines and CSV add "added_count", "changed_count", "unchanged_count" and the first "changes"; also "deleted_count" with --delete-others, "revert_command" if it has replaced data, and a list named conflicts if it leaves some',
    },
    group: "store",
    summary: "Import signed exports, or keys, rows or entries from .jsonl or .csv files",
    writes: true,
    positionals: [{ name: "file", rest: true, plain: true }],
    flags: [
      FORMAT,
      { name: "dry-run", help: "only check the files; for JSON Lines and CSV, show what would change" },
      ...phraseFlags("signed exports: make this node a device of the person with this recovery phrase"),
      TABLE,
      { name: "new", help: "JSON Lines, CSV: allow a new table, new fields and new kinds of values" },
      {
        name: "add-all",
        help: "JSON Lines, CSV: add lines even if the store has equal ones; a column id that only numbers them becomes source_id",
      },
      { name: "delete-others", help: "JSON Lines, CSV: delete the rows of the table that the file lacks" },
      {
        name: "prefer-file",
        help: "JSON Lines, CSV: write an edited cell even if the store has changed it since the export",
      },
      {
        name: "converted",
        value: "keep|store",
        help: "CSV: leave out the cells of an export that a spreadsheet may have converted, or store them",
      },
      {
        name: "overwrite",
        help: "JSON Lines, CSV: replace the values in the store with those of the file, even newer ones",
      },
      { name: "key", value: "NAME", help: "JSON Lines, CSV: the field or column with the keys or ids" },
      { name: "value", value: "NAME", help: "JSON Lines, CSV: the field or column with the values" },
      { name: "prefix", value: "TEXT", help: "JSON Lines, CSV: put TEXT before each key" },
      {
        name: "encoding",
        value: "NAME",
        help: "JSON Lines, CSV: text encoding, such as windows-1252; default: UTF-8",
      },
      { name: "skip-invalid", help: "JSON Lines, CSV: report invalid lines and import the others" },
      { name: "delimiter", value: "CHAR", help: "CSV: the character between cells, or tab" },
      {
        name: "text",
        value: "NAME",
        repeated: true,
        help: "CSV: keep this column as text, even if it has numbers or dates",
      },
      {
        name: "number",
        value: "NAME",
        repeated: true,
        help: "CSV: read this column of a table as numbers, even if cells such as +1500 or (1) may be text",
      },
      { name: "header", value: "LINE", help: "CSV: the line with the column names; 0 if there is none" },
      {
        name: "decimal",
        value: "MODE",
        help: "CSV: comma reads 1.234,5 as 1234.5, point does so with 1,234.5; keep leaves numbers as written",
      },
      {
        name: "date-order",
        value: "ORDER",
        help: "CSV: dmy reads 5/2/26 as 5 February, and mdy as May 2; also ymd and ydm",
      },
      {
        name: "years-from",
        value: "YEAR",
        help: "CSV: a year of two digits is one of the hundred from YEAR on; 1950 reads 49 as 2049, and 50 as 1950",
      },
      {
        name: "skip-line",
        value: "LINE",
        repeated: true,
        help: "CSV: leave this line out, such as one of units",
      },
      {
        name: "missing",
        value: "TEXT",
        repeated: true,
        help: "CSV: read such cells as empty, except in ids and in columns that the table has as text",
      },
    ],
    run: async (context, args) => (await import("../transfer/import.ts")).importFiles(context, args),
  },
];
