/** The command that lists who changed what. */
import { fromHex, toHex } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { UsageError } from "../errors.ts";
import { toJson } from "../fields/json.ts";
import { readBytes } from "../files/read-input.ts";
import type { Context } from "../line/context.ts";
import { parseMomentMs } from "../line/moment.ts";
import { LIMIT_FLAGS, limitOf } from "../session/pages.ts";
import { storeKey } from "../session/store-key.ts";
import type { Command, CommandArguments } from "./command.ts";

const PAGE_COUNT = 1_000;

export const activityCommand: Command = {
  path: ["store", "activity"],
  json: "ActivityReply",
  group: "store",
  summary: "List who changed what, latest first",
  flags: [
    { name: "by", value: "MEMBER", help: "only changes by this member", completes: "member" },
    { name: "key", value: "PREFIX", help: "only changes of keys that start with this" },
    {
      name: "since",
      value: "WHEN",
      help: "only changes since a duration (2h) or a time; or all that have arrived since a position",
    },
    ...LIMIT_FLAGS,
  ],
  run: listActivity,
};

async function listActivity(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const since = sinceOf(args.value("since"));
  const isComplete = "since" in since;
  if (isComplete && args.value("limit") !== undefined)
    throw new UsageError("--since with a position lists every change; leave out --limit");
  const limit = isComplete ? 0 : limitOf(context, args);
  const key = args.value("key") ?? "";
  const request = {
    store: storeKey(await context.store()),
    member: args.value("by") ?? "",
    prefix: await readBytes(context, key, { name: "--key", mayBeEmpty: true }),
    ...since,
  };
  const client = await context.client();
  const changes: daemon.Change[] = [];
  let page: daemon.ActivityReply | undefined;
  do {
    const count = limit === 0 ? PAGE_COUNT : Math.min(PAGE_COUNT, limit - changes.length);
    page = await client.store.activity(
      { ...request, limit: count, ...(page && { cursor: page.next }) },
      { signal },
    );
    changes.push(...page.changes);
  } while (page.next.length > 0 && (limit === 0 || changes.length < limit));
  const { activityLines } = await import("../print/activity.ts");
  // The position is hex in JSON too, so that a script can pass it to `--since`.
  const position = toHex(page.position);
  if (output.json)
    output.document({ ...(toJson(daemon.ActivityReply, { ...page, changes }) as object), position });
  else output.lines(activityLines(changes, output.paint));
  if (changes.length === 0) output.note("no changes");
  if (page.next.length > 0) output.noteMore(`showing the latest ${changes.length}; --all shows all`);
  if (isComplete || output.verbose) output.note(`to continue from here: --since ${position}`);
}

function sinceOf(text: string | undefined): { since: Uint8Array } | { sinceMs: bigint } {
  if (text === undefined) return { sinceMs: 0n };
  const position = /^(0x)?[\da-f]{32,}$/i.test(text) ? fromHex(text.replace(/^0x/i, "")) : undefined;
  return position ? { since: position } : { sinceMs: BigInt(parseMomentMs(text, Date.now())) };
}
