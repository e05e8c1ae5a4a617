/** Implements `store upgrade`, which raises the schema of a user's own store type. */
import { LatticeError } from "@lattice/model";
import { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { alignRows } from "../print/table.ts";
import { peerName } from "../print/value.ts";
import { storeKey } from "../session/store-key.ts";
import type { Command, CommandArguments } from "./command.ts";

const { MemberReadiness_Readiness: Readiness } = daemon;

export const upgradeCommand: Command = {
  path: ["store", "upgrade"],
  json: "UpgradeStoreReply",
  group: "store",
  summary: "Raise the store to the newest schema of your own store type; cannot be undone",
  writes: true,
  flags: [
    { name: "dry-run", help: "only show what would change, and for whom" },
    { name: "accept-changes", help: "make all members accept that earlier writes get other results" },
    { name: "yes", help: "continue even if some members must update first" },
  ],
  run: upgradeStore,
};

async function upgradeStore(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const { store } = await context.client();
  const acceptChanges = args.has("accept-changes");
  const request = { store: storeKey(await context.store()), acceptChanges };
  const plan = await store.upgrade({ ...request, dryRun: true }, { signal });
  const isDryRun = args.has("dry-run");
  const isNeeded = plan.schemaTo > plan.schemaFrom || acceptChanges;
  if (isNeeded && !isDryRun && affectedBy(plan).length > 0 && !args.has("yes")) throw unconfirmed(plan);
  const reply = isDryRun || !isNeeded ? plan : await store.upgrade(request, { signal });
  output.show("UpgradeStoreReply", reply, () => upgradeLines(reply));
  if (!isNeeded) output.note("nothing to upgrade: the store already uses everything that this node supports");
  else if (isDryRun) output.note("nothing has changed yet; an upgrade cannot be undone");
}

function affectedBy({ members }: daemon.UpgradeStoreReply): daemon.MemberReadiness[] {
  return members.filter(({ readiness }) => readiness !== Readiness.READY);
}

function unconfirmed(plan: daemon.UpgradeStoreReply): LatticeError {
  const names = affectedBy(plan).map(peerName).join(", ");
  return new LatticeError(
    "failed-precondition",
    `${names} may not see new data until they are updated, and this cannot be undone: ` +
      '"store upgrade --dry-run" shows the details, --yes continues',
  );
}

function upgradeLines(reply: daemon.UpgradeStoreReply): string[] {
  const { schemaFrom, schemaTo, members } = reply;
  return alignRows([
    ["schema", stepText(schemaFrom, schemaTo)],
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
