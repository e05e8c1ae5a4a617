/**
 * Implements `store import`, which takes any mix of signed exports (.lattice), JSON Lines and CSV.
 *
 * It opens all files and checks the flags before it imports anything. Signed exports come first, because they
 * may bring the store that the other files go into. The other files follow in the given order.
 */
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { LatticeError } from "@lattice/model";
import { FILE_BYTES_MAX } from "@lattice/transfer";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { wantsPhrase } from "../people/phrase-flags.ts";
import { readPhrase } from "../people/read-phrase.ts";
import { UsageError } from "../errors.ts";
import { checkFlags, namedFormat, type Format } from "./format.ts";
import { InputFile } from "./input-file.ts";
import { importPlain } from "./plain/import-plain.ts";
import { describeSigned } from "./signed/dry-run.ts";
import { importSigned } from "./signed/import-signed.ts";

export async function importFiles(context: Context, args: CommandArguments): Promise<void> {
  const files: InputFile[] = [];
  try {
    // The files are opened one by one, so that `finally` closes the earlier ones if a later one fails.
    for (const path of args.list("file").flatMap(expandPattern)) {
      const file = await InputFile.open(context, path, FILE_BYTES_MAX);
      files.push(file);
    }
    const formats = await Promise.all(files.map((file) => file.named(formatOf(file, args))));
    checkFlagsForFiles(formats, args);

    // The list may be empty, and then neither branch does anything.
    const signed = files.filter((_, at) => formats[at] === "lattice");
    if (args.has("dry-run")) await describeSigned(context, signed);
    else {
      const phrase = wantsPhrase(args) ? await readPhrase(context, args) : undefined;
      await importSigned(context, signed, phrase);
    }

    if (args.has("dry-run") && files.length > 1 && files.length > signed.length)
      context.output.noteMore(
        "a dry run compares each file with the store as it is now, without the other files",
      );
    const plain = formats.flatMap((format, at) => (format === "lattice" ? [] : { file: files[at]!, format }));
    await importPlain(context, args, plain);
  } finally {
    for (const file of files) await file[Symbol.asyncDispose]();
  }
}

/** Throws unless the flags suit all files. `formats` has the format of each. */
function checkFlagsForFiles(formats: readonly Format[], args: CommandArguments): void {
  for (const format of formats) checkFlags(format, args);
  // Each file would delete the rows of the others, and a skipped line would lose its row.
  if (args.has("delete-others") && (formats.length > 1 || args.has("skip-invalid")))
    throw new UsageError("--delete-others needs all rows to keep: give one file, without --skip-invalid");

  const hasSigned = formats.includes("lattice");
  // `--wait` covers this node's own writes to the selected store, but an export may have any authors and stores.
  if (hasSigned && args.values("wait").length > 0)
    throw new UsageError('--wait does not work for signed exports; run "store sync" after the import');
  if (wantsPhrase(args) && !hasSigned) throw new UsageError("only signed exports take a phrase");
}

/**
 * A signed export is recognized by its first bytes, whatever its name. Almost any text can be read as CSV, so
 * that format is never guessed.
 */
async function formatOf(file: InputFile, args: CommandArguments): Promise<Format> {
  const named = namedFormat(file.path, args);
  if (await file.isSigned()) return "lattice";
  if (named !== undefined) return named;
  const start = await file.start();
  if (start.length === 0) throw new LatticeError("invalid-argument", "the file is empty");
  // An array is not JSON Lines, but that reader's error says how to convert it.
  if (/^\s*[{[]/.test(start.toString())) return "jsonl";
  const remedy = /\.(xlsx?|ods|numbers)$/i.test(file.path)
    ? "save the sheet as CSV"
    : "unpack it if it is compressed; for text, add --format csv or --format jsonl";
  throw new LatticeError("invalid-argument", `not a Lattice export: ${remedy}`);
}

/**
 * Expands stars in a file's name, because neither the command's own prompt nor the shells of Windows do. As in a shell,
 * hidden files do not match, and a pattern without matches stays as it is. So does the name of an existing file that
 * has a star in it.
 */
function expandPattern(path: string): string[] {
  const folder = dirname(path);
  const parts = basename(path).split("*");
  if (parts.length === 1 || existsSync(path) || !existsSync(folder)) return [path];
  const pattern = new RegExp(`^(?!\\.)${parts.map((part) => part.replace(/\W/g, "\\$&")).join(".*")}$`);
  const names = readdirSync(folder).filter((name) => pattern.test(name));
  return names.length === 0 ? [path] : names.toSorted().map((name) => join(folder, name));
}
