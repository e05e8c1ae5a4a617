/** Joins the pages of a query that has `cursor` in its request and `next` in its reply (docs/build/store-types.md). */
import { isBytes, isRepeated, valueOf } from "@lattice/rpc/reflecting";
import { LatticeError, sizeText } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { isMark, isPopulated, type MessageType } from "../fields/message.ts";
import { isTokenField } from "../fields/names.ts";
import { formatForInput } from "../print/value.ts";
import type { Flag } from "../line/flags.ts";
import type { StoreMethod } from "./store-methods.ts";

/** The JSON of an answer is one string, and a string has at most 512 MiB. */
const JOINED_BYTES_MAX = 256 << 20;

const ALL_FLAG: Flag = { name: "all", help: "show all pages, not only the first" };

const PAGE_FIELDS: ReadonlySet<string> = new Set(["limit", "cursor"]);

export interface Answer {
  readonly reply: object;
  readonly warnings: readonly string[];
}

export interface PageCall {
  readonly method: StoreMethod;
  readonly message: Uint8Array;
  readonly wantsAll: boolean;
  readonly send: (message: Uint8Array) => Promise<daemon.CallReply>;
  /** Gets each page as it arrives. */
  readonly onPage?: ((page: object) => Promise<void>) | undefined;
}

type Page = Record<string, unknown> & {
  readonly next: Uint8Array;
  readonly partial?: boolean;
  gap?: boolean;
};

/** Fields of the method keep their names. */
export function pageFlagsOf(method: StoreMethod): readonly Flag[] {
  return isPaged(method) && !method.request.fields.some(({ name }) => name === "all") ? [ALL_FLAG] : [];
}

/** Whether a request asks for a whole list, because it has neither a limit nor a cursor. */
export function asksForWholeList(method: StoreMethod, message: Uint8Array): boolean {
  if (pageFlagsOf(method).length === 0) return false;
  const request = method.request.fromBinary(message);
  return !method.request.fields.some((field) => PAGE_FIELDS.has(field.name) && isPopulated(request, field));
}

/** Whether a page can end before its limit, so that it may take several calls to fill it. */
function hasPartialPages(method: StoreMethod): boolean {
  return isPaged(method) && method.reply.fields.some((field) => field.name === "partial" && isMark(field));
}

/** Says how to get the rest of a list; undefined if the reply is complete. */
export function moreText(method: StoreMethod, reply: object): string | undefined {
  const token = method.reply.fields.find((field) => isTokenField(field) && isPopulated(reply, field));
  if (token === undefined || method.kind !== "query") return undefined;
  // The reply's `next` is the request's `cursor`.
  const name = token.name === "next" ? "cursor" : token.name;
  const all = pageFlagsOf(method).length === 0 ? "" : "add --all, or ";
  return `there is more; ${all}continue with ${name}=${formatForInput(valueOf(reply, token) as Uint8Array)}`;
}

/** Calls any unary method. It continues after a partial page and, with `wantsAll`, after every page. */
export async function callForPages({ method, message, wantsAll, send, onPage }: PageCall): Promise<Answer> {
  const { request, reply } = method;
  const lists = reply.fields.filter(isRepeated).map((field) => ({ field, items: [] as unknown[] }));
  for (let next = message, bytes = 0, hasGap = false; ;) {
    const answer = await send(next);
    const page = reply.fromBinary(answer.message) as Page;
    await onPage?.(page);
    // Only the last page is returned, so it must show the gap of any earlier one.
    hasGap ||= page.gap === true;
    if (hasGap) page.gap = true;
    bytes += answer.message.length;
    if (bytes > JOINED_BYTES_MAX) throw tooLong();
    for (const { field, items } of lists) {
      for (const item of valueOf(page, field) as unknown[]) items.push(item);
      page[field.localName] = items;
    }
    const continues = wantsAll || (hasPartialPages(method) && page.partial === true);
    if (!continues || page.next.length === 0) return { reply: page, warnings: answer.warnings };
    const nextRequest = Object.assign(request.fromBinary(message), { cursor: page.next }) as Record<
      string,
      unknown
    >;
    const { limit } = nextRequest;
    if (!wantsAll && typeof limit === "number" && limit > 0)
      nextRequest["limit"] = limit - (lists[0]?.items.length ?? 0);
    next = request.toBinary(nextRequest);
  }
}

export function isPaged({ kind, request, reply }: StoreMethod): boolean {
  return kind === "query" && hasBytes(request, "cursor") && hasBytes(reply, "next");
}

function hasBytes({ fields }: MessageType, name: string): boolean {
  return fields.some((field) => field.name === name && isBytes(field) && !isRepeated(field));
}

function tooLong(): LatticeError {
  return new LatticeError(
    "too-large",
    `the whole list has more than ${sizeText(JOINED_BYTES_MAX)}: ask for less, or read it page by page with --limit and --cursor`,
  );
}
