/** Implements `store import`. Signed exports come first, then the other files in the given order. */
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { EXPORT_MAGIC } from "@lattice/rpc/backup";
import { equalBytes, LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { wantsPhrase } from "../people/phrase-flags.ts";
import { readPhrase } from "../people/read-phrase.ts";
import { UsageError } from "../errors.ts";
import { checkFlags, namedFormat, type Format } from "./format.ts";
import { InputFile } from "./input-file.ts";
import { PlainImport } from "./plain-import.ts";
import { describeSigned, importSigned } from "./signed-import.ts";

export async function importFiles(context: Context, args: CommandArguments): Promise<void> {
  const files: InputFile[] = [];
  try {
    for (const path of args.list("file").flatMap(expandPattern))
      files.push(await InputFile.open(context, path));
    const formats = await Promise.all(files.map((file) => file.named(formatOf(file, args))));
    for (const format of formats) checkFlags(format, args);
    if (args.has("delete-others") && (files.length > 1 || args.has("skip-invalid")))
      throw new UsageError("--delete-others needs all rows to keep: give one file, without --skip-invalid");
    const signed = files.filter((_, at) => formats[at] === "lattice");
    // Waiting covers this node's own writes to the selected store, but an export has any authors and stores.
    if (signed.length > 0 && args.values("wait").length > 0)
      throw new UsageError('--wait does not work for signed exports; run "store sync" after the import');
    if (wantsPhrase(args) && signed.length === 0) throw new UsageError("only signed exports take a phrase");
    if (args.has("dry-run")) await describeSigned(context, signed);
    else await importSigned(context, signed, wantsPhrase(args) ? await readPhrase(context, args) : undefined);
    for (const [at, format] of formats.entries())
      if (format !== "lattice") await new PlainImport(context, args, files[at]!).run(format);
  } finally {
    for (const file of files) await file[Symbol.asyncDispose]();
  }
}

/** Almost any text can be read as CSV, so that format is never guessed. */
async function formatOf(file: InputFile, args: CommandArguments): Promise<Format> {
  const named = namedFormat(file.path, args);
  const start = await file.start();
  if (equalBytes(start.subarray(0, EXPORT_MAGIC.length), EXPORT_MAGIC)) return "lattice";
  if (named !== undefined) return named;
  if (start.length === 0) throw new LatticeError("invalid-argument", "the file is empty");
  if (/^\s*[{[]/.test(start.toString())) return "jsonl";
  const remedy = /\.(xlsx?|ods|numbers)$/i.test(file.path)
    ? "save the sheet as CSV"
    : "unpack it if it is compressed; for text, add --format csv or --format jsonl";
  throw new LatticeError("invalid-argument", `not a Lattice export: ${remedy}`);
}

/** Neither the prompt nor the shells of Windows expand a star in a file's name. */
function expandPattern(path: string): string[] {
  const folder = dirname(path);
  const parts = basename(path).split("*");
  if (parts.length === 1 || existsSync(path) || !existsSync(folder)) return [path];
  const pattern = new RegExp(`^(?!\\.)${parts.map((part) => part.replace(/\W/g, "\\$&")).join(".*")}$`);
  const names = readdirSync(folder).filter((name) => pattern.test(name));
  return names.length === 0 ? [path] : names.toSorted().map((name) => join(folder, name));
}
