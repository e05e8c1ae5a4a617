/** Runs `peer keep`. */
import { counted, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import type { CommandArguments } from "../commands/command.ts";
import { writeToRoot } from "../commands/root-write.ts";
import { explainOldNode } from "../compat/old-node.ts";
import { labelOf } from "../doctor/steps.ts";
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
    client.store.keepWrites({ ...request, dryRun }, { signal }).catch(explainOldNode);
  const show = (reply: daemon.KeepWritesReply): void => {
    output.show("KeepWritesReply", reply, () => linesOf(reply));
    for (const line of reply.warnings) output.warn(line);
    if (reply.raisesLevel) output.note(`${upgradeText(reply)}; this cannot be undone`);
  };
  const plan = await send(true);
  if (args.has("dry-run")) {
    show(plan);
    return output.note("nothing has changed yet");
  }
  if (plan.outdated.length > 0 && !args.has("yes"))
    throw new LatticeError(
      "failed-precondition",
      `${upgradeText(plan)}. This cannot be undone: --dry-run shows the details, --yes continues`,
    );
  await writeToRoot(context, { store, args }, async () => show(await send(false)));
}

function linesOf({ name, stores }: daemon.KeepWritesReply): string[] {
  if (stores.length === 0) return [`this node has no cut writes of ${oneLine(name)}`];
  return stores.map(({ storeId, keptCount, cutCount, ...store }) => {
    const later = cutCount > 0n ? `; ${counted(cutCount, "later one stays", "later ones stay")} cut` : "";
    return `${oneLine(store.name) || shortHex(storeId)}: ${counted(keptCount, "write")} of ${oneLine(name)} kept${later}`;
  });
}

function upgradeText({ outdated }: daemon.KeepWritesReply): string {
  const paused =
    outdated.length > 0 ? `, so ${outdated.map(labelOf).join(", ")} may show old values until updated` : "";
  return `the root store will need a newer Lattice than 0.3${paused}`;
}
