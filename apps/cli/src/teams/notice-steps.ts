/** Sends notices, and prints those that arrive. */
import { LatticeError } from "@lattice/model";
import { daemon } from "@lattice/proto";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import { toJson } from "../fields/json.ts";
import type { Context } from "../line/context.ts";
import { parseMomentMs } from "../line/moment.ts";
import type { Paint } from "../print/paint.ts";
import { escapeText, jsonText } from "../print/text.ts";
import { peerName } from "../print/value.ts";
import { storeKey } from "../session/store-key.ts";

export async function sendNotice(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const to = [...args.values("to")];
  if (to.length === 0) throw new UsageError("a notice needs a recipient: add --to PERSON");
  const request = {
    store: storeKey(await context.store()),
    to,
    title: args.text("title"),
    body: args.maybeText("body") ?? "",
    url: args.value("url") ?? "",
    tag: args.value("tag") ?? "",
  };
  const { store } = await context.client();
  const reply = await store.notify(request, { signal });
  for (const text of reply.warnings) output.warn(text);
  if (reply.id === "")
    throw new LatticeError(
      "failed-precondition",
      "nothing was sent, because the recipients have no device in the team except this one: name another member with --to",
    );
  output.show("NotifyReply", reply, () => []);
}

export async function watchNotices(context: Context, args: CommandArguments): Promise<void> {
  const { output } = context;
  const since = args.value("since");
  // The stream of a prompt opens in the background, and must not miss a notice until then.
  const sinceMs = since === undefined ? Date.now() : parseMomentMs(since, Date.now());
  const request = { store: storeKey(await context.store()), sinceMs: BigInt(sinceMs) };
  const { store } = await context.client();
  const open = async function* (signal: AbortSignal): AsyncGenerator<string> {
    for await (const notice of store.watchNotices(request, { signal }))
      yield output.json ? jsonText(toJson(daemon.Notice, notice)) : noticeLine(notice, output.paint);
  };
  await context.follow({ label: "store notices", open });
}

/** The sender chooses all texts. Escaped, they stay on this line and cannot imitate another notice. */
function noticeLine(
  { writtenMs, fromName, fromPerson, title, body, url }: daemon.Notice,
  paint: Paint,
): string {
  const time = paint("faint", new Date(Number(writtenMs)).toISOString());
  const texts = [title, body, url].filter((text) => text !== "").map(escapeText);
  return `${time}  ${peerName({ name: fromName, peer: fromPerson })}: ${texts.join("  ")}`;
}
