/** Runs a method that searches keys and values. It can take seconds, so people see each result as soon as it is found. */
import { counted, hlcToMs, sizeText } from "@lattice/model";
import { shortHex } from "@lattice/model/internal/short-form";
import { alignRows } from "../print/table.ts";
import { escapeText } from "../print/text.ts";
import { bytesText, type NameOf } from "../print/value.ts";
import type { Output } from "../terminal/output.ts";
import type { AuthorNames } from "./author-names.ts";
import { callForPages, moreText, type Answer, type PageCall } from "./method-pages.ts";
import type { StoreMethod } from "./store-methods.ts";

const COUNT_DEFAULT = 100;

const FOUND_FIELDS = [
  "key",
  "hasMoreKeys",
  "excerpt",
  "size",
  "author",
  "timestamp",
  "conflicted",
  "deleted",
];

interface Found {
  readonly key: Uint8Array;
  readonly keyCount?: bigint;
  readonly hasMoreKeys: boolean;
  readonly excerpt: string;
  readonly size: bigint;
  readonly file?: object;
  readonly author: Uint8Array;
  readonly timestamp: bigint;
  readonly conflicted: boolean;
  readonly deleted: boolean;
  readonly binary: boolean;
}

/** Goes by the shape of the reply, because the command line knows no store type. */
export function isSearch({ reply }: StoreMethod): boolean {
  const found = reply.fields.find(({ name }) => name === "found");
  if (found?.kind !== "message" || !found.repeat) return false;
  return FOUND_FIELDS.every((name) => found.T().fields.some(({ localName }) => localName === name));
}

/** Returns the answer if it has not printed it. */
export async function runSearch(
  output: Output,
  call: PageCall,
  names: AuthorNames,
): Promise<Answer | undefined> {
  const { method, wantsAll } = call;
  const request = method.request.fromBinary(call.message) as { limit: number };
  // Without a limit, each of the short pages would have its own.
  request.limit ||= wantsAll ? 10 * COUNT_DEFAULT : COUNT_DEFAULT;
  const limited = { ...call, message: method.request.toBinary(request) };
  if (output.json || output.verbose || output.isRaw) return await callForPages(limited);
  let count = 0;
  const onPage = async (page: object): Promise<void> => {
    const { found } = page as { found: readonly Found[] };
    count += found.length;
    output.lines(
      await names.format((nameOf) => alignRows(found.map((each) => cellsOf(each, output, nameOf)))),
    );
  };
  const { reply, warnings } = await callForPages({ ...limited, onPage });
  for (const text of warnings) output.warn(text);
  const more = moreText(method, reply);
  if (more !== undefined) output.noteMore(more);
  else if (count === 0) output.note("nothing found");
  return undefined;
}

function cellsOf(found: Found, { paint, bytes }: Output, nameOf: NameOf): string[] {
  const remarks = [remarkOf(found, nameOf), found.conflicted ? "conflict" : ""].filter((text) => text !== "");
  const excerpt = escapeText(found.excerpt.replace(/\s+/g, " ").trim());
  const remark = remarks.length === 0 ? "" : paint("faint", `(${remarks.join(", ")})`);
  return [paint("title", bytesText(found.key, { inline: true, bytes })), `${excerpt} ${remark}`.trim()];
}

function remarkOf(found: Found, nameOf: NameOf): string {
  const { keyCount, size, author } = found;
  if (keyCount !== undefined) return `${found.hasMoreKeys ? "at least " : ""}${counted(keyCount, "key")}`;
  if (found.deleted)
    return `deleted by ${nameOf(author) ?? shortHex(author)} at ${new Date(hlcToMs(found.timestamp)).toISOString()}`;
  if (found.file !== undefined) return `file, ${sizeText(size)}`;
  return found.binary ? `binary, ${sizeText(size)}` : "";
}
