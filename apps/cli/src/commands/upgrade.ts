/** Implements `store upgrade`, which enables features that all members must support. */
import { LatticeError } from "@lattice/model";
import { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { alignRows } from "../print/table.ts";
import { oneLine } from "../print/text.ts";
import { peerName } from "../print/value.ts";
import { storeKey } from "../session/store-key.ts";
import type { Command, CommandArguments } from "./command.ts";

const { MemberReadiness_Readiness: Readiness } = daemon;

export const upgradeCommand: Command = {
  path: ["store", "upgrade"],
  json: "UpgradeStoreReply",
  group: "store",
  summary: "Let the store use newer features, which all members must support; cannot be undone",
  writes: true,
  flags: [
    { name: "dry-run", help: "only show what would change, and for whom" },
    { name: "yes", help: "continue even if some members must update first" },
  ],
  run: upgradeStore,
};

async function upgradeStore(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const { store } = await context.client();
  const request = { store: storeKey(await context.store()) };
  const plan = await store.upgrade({ ...request, dryRun: true }, { signal });
  const isDryRun = args.has("dry-run");
  const isNeeded = plan.schemaTo > plan.schemaFrom || plan.levelTo > plan.levelFrom;
  if (!isDryRun && isNeeded && !args.has("yes")) assertNobodyWaits(plan);
  const reply = isDryRun || !isNeeded ? plan : await store.upgrade(request, { signal });
  output.show("UpgradeStoreReply", reply, () => upgradeLines(reply));
  if (!isNeeded) output.note("nothing to upgrade: the store already uses everything that this node supports");
  else if (isDryRun) output.note("nothing has changed yet; an upgrade cannot be undone");
}

function assertNobodyWaits({ members }: daemon.UpgradeStoreReply): void {
  const affected = members.filter(({ readiness }) => readiness !== Readiness.READY);
  if (affected.length === 0) return;
  const names = affected.map(peerName).join(", ");
  throw new LatticeError(
    "failed-precondition",
    `${names} may not see new data until they are updated, and this cannot be undone: ` +
      `"store upgrade --dry-run" shows the details, "store upgrade --yes" continues`,
  );
}

function upgradeLines(reply: daemon.UpgradeStoreReply): string[] {
  const { schemaFrom, schemaTo, levelFrom, levelTo, gains, members } = reply;
  return alignRows([
    ["schema", stepText(schemaFrom, schemaTo)],
    ["level", stepText(levelFrom, levelTo)],
    ...gains.map((gain, at) => [at === 0 ? "brings" : "", oneLine(gain)]),
    ...members.map((member) => [peerName(member), READINESS[member.readiness]]),
  ]);
}

function stepText(from: number, to: number): string {
  return from === to ? `${from}` : `${from} -> ${to}`;
}

const READINESS: Readonly<Record<daemon.MemberReadiness_Readiness, string>> = {
  [Readiness.READY]: "ready",
  [Readiness.WAITING]: "must update first; shows old values until its software is updated",
  [Readiness.UNSPECIFIED]: "unknown: has not been connected since this node was updated",
};
