/**
 * Implements `store export`, and writes the files of `account backup`. There are two kinds of content:
 *
 *   signed export (.lattice)   the signed writes of a store and its child stores, which can restore them
 *   plain (JSON Lines, CSV)    the current keys, the rows of one table, or the entries of a log; see plain/
 *
 * Each is a stream of parts, so an export need not fit into memory.
 */
import { existsSync, realpathSync, statSync } from "node:fs";
import { readExport, verifyExport } from "@lattice/rpc/backup";
import { counted, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { quoteWord } from "../line/quote.ts";
import { escapeText } from "../print/text.ts";
import { storeKey } from "../session/store-key.ts";
import type { Content, Part } from "./export-content.ts";
import { checkFlags, namedFormat, type Format } from "./format.ts";
import { InputFile } from "./input-file.ts";
import { writeOutput } from "./write-output.ts";

interface Export extends Content {
  /** "-" is standard output. */
  readonly path: string;
  readonly format: Format;
  /** Default: the selected store. */
  readonly root?: daemon.Store;
}

export async function exportStore(context: Context, args: CommandArguments): Promise<void> {
  const format = formatOf(context, args);
  checkFlags(format, args);
  const path = args.text("file");
  const content = await contentOf(context, args, format);
  await writeExport(context, args, { path, format, ...content });
}

/** Writes a signed export of another store than the selected one. */
export function exportSigned(
  context: Context,
  args: CommandArguments,
  { store, path }: { store: daemon.Store; path: string },
): Promise<void> {
  return writeExport(context, args, {
    path,
    format: "lattice",
    root: store,
    parts: signedParts(context, args, { root: store, path }),
    nouns: ["write"],
  });
}

async function writeExport(
  context: Context,
  args: CommandArguments,
  { path, format, parts, nouns, root }: Export,
): Promise<void> {
  const { output } = context;
  const acceptsIncomplete = args.has("accept-incomplete");
  const total = { count: 0, bytes: 0 };
  const missing: string[] = [];
  async function* counting(): AsyncGenerator<Uint8Array> {
    for await (const { data, count, missing: lacked = [] } of parts) {
      missing.push(...lacked);
      // An incomplete export is better than none, but must not replace an older one.
      // After an error, `writeOutput` leaves the old file as it is.
      if (lacked.length > 0 && !acceptsIncomplete && existsSync(path))
        throw incomplete(format, `the new export would be incomplete, so ${path} stays as it is`);
      total.count = count;
      total.bytes += data.length;
      yield data;
    }
  }
  await writeOutput(context, { path, mayReplace: args.has("force") }, counting());

  // On standard output, a summary would mix with the data. `writeOutput` has already refused "-" with `--json`.
  const content = counted(total.count, ...nouns);
  if (output.json)
    output.document({
      file: path,
      format,
      total_count: total.count,
      bytes: total.bytes,
      ...(missing.length > 0 && { missing }),
    });
  else if (path !== "-") output.line(`exported ${content} to ${escapeText(path)}`);

  const isEncrypted = (root ?? (await context.store())).encrypted === true;
  if (format !== "lattice" && isEncrypted)
    output.note("the store is encrypted, but this export is not; a signed export (.lattice) is");
  if (format === "lattice" && !isEncrypted)
    output.note("the store is not encrypted, so anybody who has this export can read it");
  // The file stays, but the command fails, so that a script does not take it for a complete backup.
  if (missing.length > 0 && !acceptsIncomplete)
    throw incomplete(format, "the export is written, but incomplete");
}

async function contentOf(context: Context, args: CommandArguments, format: Format): Promise<Content> {
  if (format !== "lattice")
    return (await import("./plain/export-plain.ts")).plainContent(context, args, format);
  return { parts: signedParts(context, args, { path: args.text("file") }), nouns: ["write"] };
}

function incomplete(format: Format, what: string): LatticeError {
  if (format !== "lattice")
    return new LatticeError(
      "failed-precondition",
      `${what}: make a signed export (.lattice), which contains files, or add --accept-incomplete`,
    );
  return new LatticeError(
    "unavailable",
    `${what}: export again when this node has all child stores and a holder of each file is online, or add --accept-incomplete`,
  );
}

/** The default is a signed export, unless the name of the file suggests that the user expects something else. */
function formatOf({ session }: Context, args: CommandArguments): Format {
  const path = args.text("file");
  const named = namedFormat(path, args);
  if (named === undefined && /\.(json|txt|xlsx?|ods)$/i.test(path))
    throw new UsageError(
      `cannot tell the format of ${path}: end its name with .lattice, .jsonl or .csv, or add --format`,
    );
  const format = named ?? "lattice";
  if (format === "lattice" && path === "-" && session.options.console.isTerminal)
    throw new UsageError("a signed export is not text: name a file, or add --format jsonl");
  return format;
}

/**
 * `account backup` passes each `root`, and always exports it in full. Without `root`, this exports the selected store,
 * and `--since` may name an earlier export to build on.
 */
async function* signedParts(
  context: Context,
  args: CommandArguments,
  { root, path }: { root?: daemon.Store; path: string },
): AsyncGenerator<Part> {
  const { output, signal } = context;
  const store = storeKey(root ?? (await context.store()));
  const since = root ? undefined : await earlierHeader(context, args);
  const replaces = await replacedHeader(context, path);
  // `--accept-ahead` also exports unsent writes that are dated ahead, whose time can then no longer be corrected.
  const request = {
    store,
    acceptAhead: args.has("accept-ahead"),
    ...(since && { since }),
    ...(replaces && { replaces }),
  };
  try {
    for await (const part of (await context.client()).store.export(request, { signal })) {
      for (const text of part.warnings) output.warn(text);
      context.progress(`store export: ${part.intentionCount} of ${counted(part.totalCount, "write")}`);
      yield { data: part.data, count: Number(part.intentionCount), missing: part.missing };
    }
  } catch (cause) {
    if (replaces === undefined || LatticeError.from(cause).code !== "conflict") throw cause;
    const text = `${path} has writes that this node lacks, so it stays as it is: restore them first with "store import ${quoteWord(path)}", or choose another place`;
    throw new LatticeError("conflict", text, { cause });
  }
}

/** Returns undefined unless there is an export at `path`. One with a damaged header can restore nothing, so it does not count. */
async function replacedHeader(context: Context, path: string): Promise<daemon.ExportHeader | undefined> {
  if (path === "-" || statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
  await using file = await InputFile.open(context, path);
  try {
    return await file.named(readExport(file.chunks("checking"), (reader) => reader.header()));
  } catch (error) {
    if (["invalid-argument", "corrupt"].includes(LatticeError.from(error).code)) return undefined;
    throw error;
  }
}

/**
 * Returns the header of the export that `--since` names. It verifies all of that file, because the new one is useless
 * without it.
 */
async function earlierHeader(
  context: Context,
  args: CommandArguments,
): Promise<daemon.ExportHeader | undefined> {
  const path = args.text("file");
  const since = args.value("since");
  if (since === undefined) return undefined;
  if (existsSync(path) && existsSync(since) && realpathSync(path) === realpathSync(since))
    throw new UsageError(`the new export needs ${since} and cannot replace it: choose another file`);
  await using file = await InputFile.open(context, since);
  // Without `await`, the file would be closed before it is read.
  return await file.named(verifyExport(file.chunks("checking")));
}
