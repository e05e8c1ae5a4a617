/** Collects lists that the node returns in pages. */
import type { daemon } from "@lattice/proto";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import type { Flag } from "../line/flags.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";

const LIMIT_DEFAULT = 100;
const LIMIT_DIGITS_MAX = 9;
/** Maximum size of a page. */
const PAGE_COUNT_MAX = 1_000;

export const LIMIT_FLAGS: readonly Flag[] = [
  { name: "limit", value: "N", help: "maximum number (100 at a terminal); 0 for all" },
  { name: "all", help: "the same as --limit 0" },
];

/** 0 means no limit, which is the default for a program, because it does not read the note that there is more. */
export function limitOf(context: Context, args: CommandArguments): number {
  const text = args.value("limit");
  if (text === undefined) return args.has("all") || !isAtTerminal(context) ? 0 : LIMIT_DEFAULT;
  if (args.has("all")) throw new UsageError("use either --all or --limit, not both");
  if (!/^\d+$/.test(text)) throw new UsageError(`--limit: "${text}" is not a whole number`);
  if (text.length > LIMIT_DIGITS_MAX) throw new UsageError(`--limit: ${text} is too large; 0 shows all`);
  return Number(text);
}

/** Returns up to `limit` items as one page. Its `next` is empty if there are no more. */
export async function collectPages(
  fetchPage: (page: { limit: number; cursor: Uint8Array }) => Promise<daemon.IntentionPage>,
  limit: number,
): Promise<daemon.IntentionPage> {
  const intentions: daemon.IntentionInfo[] = [];
  let next: Uint8Array = new Uint8Array();
  do {
    const left = limit === 0 ? PAGE_COUNT_MAX : limit - intentions.length;
    const page = await fetchPage({ limit: Math.min(left, PAGE_COUNT_MAX), cursor: next });
    intentions.push(...page.intentions);
    next = page.next;
  } while (next.length > 0 && (limit === 0 || intentions.length < limit));
  return { intentions, next };
}
