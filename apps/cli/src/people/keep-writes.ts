/** Runs `peer keep`. */
import { counted } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import type { CommandArguments } from "../commands/command.ts";
import { writeToRoot } from "../commands/root-write.ts";
import type { Context } from "../line/context.ts";
import { parseMomentMs } from "../line/moment.ts";
import { oneLine } from "../print/text.ts";
import { storeKey } from "../session/store-key.ts";

export async function keepWrites(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const until = args.value("until");
  const untilMs = BigInt(until === undefined ? 0 : parseMomentMs(until, Date.now()));
  const client = await context.client();
  const store = await context.store();
  const request = { store: storeKey(store), member: args.text("member"), untilMs };
  const send = (dryRun: boolean): Promise<daemon.KeepWritesReply> =>
    client.store.keepWrites({ ...request, dryRun }, { signal });
  const show = (reply: daemon.KeepWritesReply): void => {
    output.show("KeepWritesReply", reply, () => linesOf(reply));
    for (const line of reply.warnings) output.warn(line);
  };
  if (args.has("dry-run")) {
    show(await send(true));
    return output.note("nothing has changed yet");
  }
  await writeToRoot(context, { store, args }, async () => show(await send(false)));
}

function linesOf({ name, stores }: daemon.KeepWritesReply): string[] {
  if (stores.length === 0) return [`this node has no cut writes of ${oneLine(name)}`];
  return stores.map(({ storeId, keptCount, cutCount, ...store }) => {
    const later = cutCount > 0n ? `; ${counted(cutCount, "later one stays", "later ones stay")} cut` : "";
    return `${oneLine(store.name) || shortHex(storeId)}: ${counted(keptCount, "write")} of ${oneLine(name)} kept${later}`;
  });
}
