/** Implements `store upgrade`, which enables features that all members must support. */
import { LatticeError } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { alignRows } from "../print/table.ts";
import { oneLine } from "../print/text.ts";
import { peerName } from "../print/value.ts";
import { storeKey } from "../session/store-key.ts";
import type { Command, CommandArguments } from "./command.ts";

const { MemberReadiness_Readiness: Readiness } = daemon;

/** The highest level that release 0.2 knows. */
const LOWER_LEVEL = 1;

export const upgradeCommand: Command = {
  path: ["store", "upgrade"],
  json: "UpgradeStoreReply",
  group: "store",
  summary: "Let the store use newer features, which all members must support; cannot be undone",
  writes: true,
  flags: [
    { name: "dry-run", help: "only show what would change, and for whom" },
    {
      name: "level",
      value: "N",
      help: "raise the level no higher than N; 1 keeps members with release 0.2 working",
    },
    { name: "yes", help: "continue even if some members must update first" },
  ],
  run: upgradeStore,
};

async function upgradeStore(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const limit = levelField(args);
  const { store } = await context.client();
  const request = { store: storeKey(await context.store()), ...limit };
  const preview = (more = {}) => store.upgrade({ ...request, ...more, dryRun: true }, { signal });
  const plan = await preview();
  const isDryRun = args.has("dry-run");
  const isNeeded = plan.schemaTo > plan.schemaFrom || plan.levelTo > plan.levelFrom;
  const affected = isNeeded ? affectedBy(plan) : [];
  const isLowerBetter =
    affected.length > 0 && affectedBy(await preview({ level: LOWER_LEVEL })).length < affected.length;
  const lower = isLowerBetter ? `"store upgrade --level ${LOWER_LEVEL}" pauses fewer members` : "";
  if (!isDryRun && affected.length > 0 && !args.has("yes")) throw unconfirmed(plan, lower);
  const reply = isDryRun || !isNeeded ? plan : await store.upgrade(request, { signal });
  output.show("UpgradeStoreReply", reply, () => upgradeLines(reply));
  if (!isNeeded)
    output.note(
      limit.level === undefined
        ? "nothing to upgrade: the store already uses everything that this node supports"
        : `nothing to upgrade: the store has level ${plan.levelFrom}`,
    );
  else if (isDryRun)
    output.note(`nothing has changed yet; an upgrade cannot be undone${lower && `; ${lower}`}`);
}

/** A running node of release 0.2 ignores the field, but it knows only the lowest level anyway. */
function levelField(args: CommandArguments): { level?: number } {
  const text = args.value("level");
  if (text === undefined) return {};
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new UsageError(`--level: "${text}" is not a level, such as 1 or 3`);
  return { level: Number(text) };
}

function affectedBy({ members }: daemon.UpgradeStoreReply): daemon.MemberReadiness[] {
  return members.filter(({ readiness }) => readiness !== Readiness.READY);
}

function unconfirmed(plan: daemon.UpgradeStoreReply, alternative: string): LatticeError {
  const names = affectedBy(plan).map(peerName).join(", ");
  const level = plan.levelTo > plan.levelFrom ? `at level ${plan.levelTo}, ` : "";
  return new LatticeError(
    "failed-precondition",
    `${level}${names} may not see new data until they are updated, and this cannot be undone: ` +
      `"store upgrade --dry-run" shows the details, ${alternative && `${alternative}, `}--yes continues`,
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
