/** Produces the content of `store export` as JSON Lines or CSV. At the end, it warns about what these cannot hold. */
import { counted, utf8 } from "@lattice/model";
import { exportLines, lossWarnings, type ExportOptions, type Target } from "@lattice/transfer";
import type { CommandArguments } from "../../commands/command.ts";
import type { Context } from "../../line/context.ts";
import type { Content, Part } from "../export-content.ts";
import type { PlainFormat } from "../format.ts";
import { openStore } from "./open-store.ts";

const NOUNS = { table: ["row"], keys: ["key"], log: ["entry", "entries"] } as const;
/** Excel does not read a file as UTF-8 without it. */
const BYTE_ORDER_MARK = "\ufeff";

export async function plainContent(
  context: Context,
  args: CommandArguments,
  format: PlainFormat,
): Promise<Content> {
  const path = args.text("file");
  const { target } = await openStore(context, args, path);
  // Standard output goes to a terminal or another program.
  const start = format === "jsonl" || path === "-" ? "" : BYTE_ORDER_MARK;
  const parts = plainParts(context, target, { format, bare: args.has("bare"), start });
  return { parts, nouns: NOUNS[target.shape] };
}

async function* plainParts(
  context: Context,
  target: Target,
  { start, ...options }: ExportOptions & { start: string },
): AsyncGenerator<Part> {
  const [one, many] = NOUNS[target.shape];
  let total = 0;
  let isFirst = true;
  for await (const { text, count } of exportLines(target, options)) {
    total = count;
    context.progress(`store export: ${counted(count, one, many)}`);
    yield { data: utf8(isFirst ? start + text : text), count };
    isFirst = false;
  }
  const warnings = lossWarnings(target);
  for (const text of warnings) context.output.warn(text);
  // A row keeps its other fields, but a key with a file is missing whole.
  if (target.shape === "keys" && target.losses.fileCount > 0)
    yield { data: new Uint8Array(), count: total, missing: warnings.slice(0, 1) };
}
