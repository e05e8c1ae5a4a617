/** Implements `store restore` and `store revert`, which write earlier values again: those of a time, or those before some writes. */
import { LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { UsageError } from "../errors.ts";
import { readBytes } from "../files/read-input.ts";
import type { Context } from "../line/context.ts";
import { parseMomentMs } from "../line/moment.ts";
import type { Noun } from "../print/restore.ts";
import { storeKey } from "../session/store-key.ts";
import type { Command, CommandArguments } from "./command.ts";

export const restoreCommand: Command = {
  path: ["store", "restore"],
  isAboutData: true,
  json: "RestoreStoreReply",
  group: "store",
  summary: "Give all keys, or those with a prefix, the values that they had at a time, such as 2h ago",
  writes: true,
  positionals: [{ name: "time" }, { name: "prefix", optional: true, completes: "subject" }],
  flags: [
    { name: "dry-run", help: "only show what would change" },
    { name: "yes", help: "confirm it; otherwise it only says how many keys it would change" },
    {
      name: "circle",
      value: "NAME",
      help: "restore the rows of your circle with this name, or with these people",
    },
  ],
  run: restore,
};

export const revertCommand: Command = {
  path: ["store", "revert"],
  isAboutData: true,
  json: "RevertReply",
  group: "store",
  summary: "Take back an import, or other writes: give hashes, or FIRST..LAST of one device",
  writes: true,
  positionals: [{ name: "write", rest: true, plain: true }],
  flags: [{ name: "dry-run", help: "only show what would change" }],
  run: revert,
};

async function restore(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const atMs = parseMomentMs(args.text("time"), Date.now());
  const word = args.bytesWord("prefix");
  const prefix = await readBytes(context, word ?? "", { name: "PREFIX", mayBeEmpty: true });
  // An empty prefix often comes from an unset variable in a script.
  if (word !== undefined && prefix.length === 0)
    throw new UsageError("PREFIX is empty; leave it out to restore all keys");
  const dryRun = args.has("dry-run") || !args.has("yes");
  const store = storeKey(await context.store());
  const request = { store, atMs: BigInt(atMs), prefix: await inCircle(context, args, prefix), dryRun };
  const noun = await nounOf(context);
  const reply = await (await context.client()).store.restore(request, { signal });
  const { countsText, missingFilesText, restoreLines } = await import("../print/restore.ts");
  if (dryRun && !args.has("dry-run") && changeCountOf(reply) > 0)
    throw new LatticeError(
      "failed-precondition",
      `this would ${countsText(reply, { isDone: false, noun })}: --dry-run shows the details, --yes continues`,
    );
  for (const text of reply.warnings) output.warn(text);
  output.show("RestoreStoreReply", reply, () => restoreLines(reply, { atMs, isDone: !dryRun, noun, output }));
  if (reply.missingFileCount > 0) output.warn(missingFilesText(reply, noun));
  if (dryRun && changeCountOf(reply) > 0) output.note("nothing has changed yet");
  if (reply.undoMs === 0n) return;
  const scope = args.value("circle") === undefined ? "" : " with the same --circle";
  output.note(`to undo this, restore the time ${new Date(Number(reply.undoMs)).toISOString()}${scope}`);
}

async function inCircle(context: Context, args: CommandArguments, prefix: Uint8Array): Promise<Uint8Array> {
  const word = args.value("circle");
  if (word === undefined) return prefix;
  const { chooseCircle } = await import("../session/circle-flag.ts");
  return Buffer.concat([Buffer.from((await chooseCircle(context, word)).prefix), prefix]);
}

async function revert(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const dryRun = args.has("dry-run");
  const request = { store: storeKey(await context.store()), writes: [...args.list("write")], dryRun };
  const noun = await nounOf(context);
  const reply = await (await context.client()).store.revert(request, { signal });
  const { keptAdvice, missingFilesText, revertLines } = await import("../print/restore.ts");
  for (const text of reply.warnings) output.warn(text);
  output.show("RevertReply", reply, () => revertLines(reply, { isDone: !dryRun, noun, output }));
  if (reply.missingFileCount > 0) output.warn(missingFilesText(reply, noun));
  if (reply.keptCount > 0) output.note(keptAdvice(noun));
}

/** The command knows no store type by name, so a store has rows if one of its methods takes a table. */
async function nounOf(context: Context): Promise<Noun> {
  const methods = await context.session.methodsOf(await context.store(), context.signal);
  const hasTables = methods
    .values()
    .some(({ request }) => request.fields.some(({ name }) => name === "table"));
  return hasTables ? "row" : "key";
}

function changeCountOf({ addedCount, changedCount, deletedCount }: daemon.RestoreStoreReply): number {
  return addedCount + changedCount + deletedCount;
}
